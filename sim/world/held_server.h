// The server of a node that is not quorate's own, where a world holds one.
#pragma once

#include <quorate/server.h>

#include <memory>
#include <utility>

#include "core/base/check.h"

namespace quorate::sim {

// A world is a value, but nobody knows how to copy such a server: a world that holds one can't be
// copied.
class HeldServer {
 public:
  HeldServer() = default;
  HeldServer(const HeldServer& other) {
    QUORATE_CHECK(!other, "a world can be copied only while its nodes are quorate's own");
  }
  HeldServer(HeldServer&&) = default;
  HeldServer& operator=(HeldServer&&) = default;
  HeldServer& operator=(const HeldServer& other) { return *this = HeldServer(other); }
  HeldServer& operator=(std::unique_ptr<Server> server) {
    server_ = std::move(server);
    return *this;
  }

  explicit operator bool() const { return server_ != nullptr; }
  Server* get() const { return server_.get(); }
  Server* operator->() const { return server_.get(); }
  Server& operator*() const { return *server_; }
  void reset() { server_.reset(); }

 private:
  std::unique_ptr<Server> server_;
};

}  // namespace quorate::sim
