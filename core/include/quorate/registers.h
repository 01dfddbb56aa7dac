// A state machine for the requests of a test's clients: SET key value, GET key, DEL key, and CAS
// key old new. Use it to test a log that has no state machine of its own. A command with the prefix
// `ONCE client serial` takes effect once, and its retries get the first answer.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include <quorate/replica.h>

namespace quorate {

class Registers {
 public:
  // The result of a command, which the caller can send to the client later.
  struct Answer {
    enum class Kind : std::uint8_t { ok, value, count, not_understood, unknown };
    Kind kind = Kind::ok;
    std::optional<std::string> value = {};
    std::int64_t count = 0;
    void send(Host& host, const RequestId& to) const;
    std::string bytes() const;  // the RESP encoding, for a Server to write to its client
  };

  // Applies one command and returns its result.
  Answer apply(std::string_view command);
  // Applies `command` as entry `index` of the log (1, 2, ...), reports it with Host::applied(), and
  // answers `asker`.
  void apply(Host& host, std::uint64_t index, std::string_view command,
             const RequestId& asker = {});
  // Answers a GET without changing the state. Any other command gets answer_not_understood().
  void read(Host& host, std::string_view command, const RequestId& asker) const;

  // For snapshots: save() serializes the values and sessions, and load() restores them.
  std::string save() const;
  void load(std::string_view saved);

 private:
  struct Session {
    std::uint64_t serial = 0;
    Answer answer;
  };

  Answer execute(std::string_view command);

  std::map<std::string, std::string, std::less<>> values_;
  std::map<std::uint64_t, Session> sessions_;  // by client
};

}  // namespace quorate
