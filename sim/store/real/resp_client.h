// One RESP2 connection to a node on this machine. All clients of a real cluster are built on it.
//
// Every wait ends at a given time, or with Interrupted as soon as `interrupted` is set. After a
// ClusterError the connection can't be used any more. Not thread-safe.
#pragma once

#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/buffer.h"
#include "core/base/fd.h"
#include "sim/harness/workload/request.h"
#include "sim/store/real/errors.h"

namespace quorate::cli {

struct RespAnswer {
  RespKind kind = RespKind::nil;
  std::string text;          // set for the kinds simple, error and bulk
  std::int64_t integer = 0;  // for an array: the number of its elements

  RespReply view() const { return {kind, text, integer, 0}; }
  bool is_ok() const { return kind == RespKind::simple && text == "OK"; }
  // An error after which a write may still take effect.
  bool is_uncertain() const { return sim::outcome_of(view()) == sim::Outcome::timeout; }
  // An error that promises that nothing was done; a later try may succeed.
  bool is_refusal() const { return sim::is_worth_retrying(view()) && !is_uncertain(); }
};

// The node sent bytes that are not RESP2.
class MalformedAnswer : public ClusterError {
 public:
  using ClusterError::ClusterError;
};

class RespClient {
 public:
  // Connects to "host:port". Throws ClusterError, and PosixError for a malformed address.
  explicit RespClient(std::string address, const std::atomic<bool>* interrupted = nullptr);

  // Sends a request and waits for its answer.
  RespAnswer ask(std::initializer_list<std::string_view> words, Time until);
  // The two halves of ask().
  void send(std::initializer_list<std::string_view> words, Time until);
  void send_encoded(ByteSpan request, Time until);
  RespAnswer receive(Time until);
  // Like receive(), but returns nullopt if no answer arrives by `until`. By default it does not
  // wait.
  std::optional<RespAnswer> try_receive(Time until = Time());

  int fd() const { return fd_.get(); }
  // The bytes received after the last answer.
  std::string_view unread() const { return as_text(in_.bytes()); }

 private:
  bool wait_for(short events, Time until) const;
  [[noreturn]] void fail(const std::string& why) const;

  std::string address_;
  const std::atomic<bool>* interrupted_;
  Fd fd_;
  Buffer in_;
};

}  // namespace quorate::cli
