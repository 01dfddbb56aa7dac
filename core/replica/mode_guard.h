// Rejects the requests that follow a MULTI or SELECT that the replica has refused.
//
// A Redis client may send MULTI or SELECT, and further requests without waiting for the answer. If
// the answer is an error, the client reports those requests as failed, so they must have no effect.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string_view>

#include "core/wire/resp.h"

namespace quorate {

class ModeGuard {
 public:
  // Whether the next request has to wait, since it depends on an answer that is not there yet.
  bool waits() const { return opening_ != Mode::none; }

  // Returns the guard's own answer to the request `words`, or "" if the request should go to the
  // replica. Requires !waits().
  std::string_view refusal(const RespArguments& words) {
    if (is_in_transaction_) {
      is_in_transaction_ = !is(words[0], "EXEC") && !is(words[0], "DISCARD");
      if (is(words[0], "DISCARD")) return "+OK\r\n";
      return is_in_transaction_
                 ? "-ERR MULTI was refused: nothing is done until EXEC or DISCARD\r\n"
                 : "-EXECABORT MULTI was refused; nothing since then was done\r\n";
    }
    if (words.size() == 2 && is(words[0], "SELECT")) {
      is_in_other_database_ = false;
      if (words[1] != "0") opening_ = Mode::database;
    } else if (is_in_other_database_) {
      return "-ERR SELECT was refused: nothing is done until another SELECT\r\n";
    } else if (words.size() == 1 && is(words[0], "MULTI")) {
      opening_ = Mode::transaction;
    }
    return {};
  }

  // Records the answer to the MULTI or SELECT for which the guard waits.
  void answered(std::string_view bytes) {
    const bool is_refused = bytes.starts_with('-');
    is_in_transaction_ = is_refused && opening_ == Mode::transaction;
    is_in_other_database_ = is_refused && opening_ == Mode::database;
    opening_ = Mode::none;
  }

  // Returns whether `word` equals `verb`, ignoring case. `verb` must be in capitals.
  static bool is(std::string_view word, std::string_view verb) {
    return std::ranges::equal(word, verb, [](char given, char capital) {
      return given == capital || (given >= 'a' && given - 'a' + 'A' == capital);
    });
  }

 private:
  enum class Mode : std::uint8_t { none, transaction, database };

  Mode opening_ = Mode::none;
  // These two are true after the replica has refused a MULTI or a SELECT, respectively.
  bool is_in_transaction_ = false;
  bool is_in_other_database_ = false;
};

}  // namespace quorate
