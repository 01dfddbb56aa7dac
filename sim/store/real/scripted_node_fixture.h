// A stand-in for a node, for the tests of clients: it answers each request with the next of a list
// of replies. It works only within poll(), on the test's own thread.
#pragma once

#include <deque>
#include <string>
#include <vector>

#include "core/posix/listener.h"
#include "core/wire/resp.h"
#include "sim/store/real/loopback.h"

namespace quorate::cli {

class ScriptedNode {
 public:
  static constexpr const char* kHangUp = "";

  // After the last reply it is silent.
  explicit ScriptedNode(std::deque<std::string> replies) : replies_(std::move(replies)) {}

  const std::string& address() const { return port_.address(); }
  // Returns the requests so far, as in "SET k v; GET k; ".
  const std::string& requests() const { return requests_; }

  // Serves the newest connection. Requests must be short enough to arrive in one piece.
  void poll() {
    int error = 0;
    if (Fd fd; listener_.accept(fd, error) == Listener::Knock::somebody)
      connection_ = std::move(fd);
    Byte bytes[512];
    const ssize_t count = ::recv(connection_.get(), bytes, sizeof(bytes), 0);
    if (count <= 0) return;
    RespArguments words;
    scan_request({bytes, static_cast<std::size_t>(count)}, words);
    for (std::size_t i = 0; i < words.size(); ++i)
      requests_.append(words[i]).append(i + 1 < words.size() ? " " : "; ");
    if (replies_.empty()) return;
    if (const std::string& reply = replies_.front(); reply == kHangUp)
      hang_up();
    else
      ::send(connection_.get(), reply.data(), reply.size(), MSG_NOSIGNAL);
    replies_.pop_front();
  }
  void hang_up() { connection_.close(); }

 private:
  OwnPort port_;
  Listener listener_{parse_address(port_.address()), "a test"};
  Fd connection_;
  std::deque<std::string> replies_;
  std::string requests_;
};

}  // namespace quorate::cli
