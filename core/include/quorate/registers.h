// The state machine for what a test's clients ask: SET key value, GET key, DEL key, and CAS key old
// new. For those who test a log, and have none of their own. A command behind `ONCE client serial`
// takes effect once, and its copies get the first answer.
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
  // What a command has come to, for whoever answers later.
  struct Answer {
    enum class Kind : std::uint8_t { ok, value, count, not_understood, unknown };
    Kind kind = Kind::ok;
    std::optional<std::string> value = {};
    std::int64_t count = 0;
    void send(Host& host, const RequestId& to) const;
    std::string bytes() const;  // for a Server to write to its client
  };

  // Carries out one command.
  Answer apply(std::string_view command);
  // The same as the index-th command of the log (1, 2, ...): tells the test, and answers `asker`.
  void apply(Host& host, std::uint64_t index, std::string_view command,
             const RequestId& asker = {});
  // Answers a GET, and changes nothing. Another command is not understood.
  void read(Host& host, std::string_view command, const RequestId& asker) const;

  // All of it as one text, and back: for snapshots.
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
