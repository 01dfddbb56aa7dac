// The identity of a failure: the fields that all runs of one bug have in common, whatever their
// seeds, and whichever checkout built the code. Failures with matching signatures form a *group*.
//
// After an edit, a saved failure counts as the same if its signature differs only in these ways:
// - Its line has shifted, and its `wording` is the same.
// - A caller has left the stack or come back, as happens with tail calls.
// - Its functions have moved out of a file that no longer exists.
// - A value is hidden in only one of the two messages. A placeholder then matches the present
//   value of its secret or variable. If that is unset, as in CI, it may be any words, but the
//   match is then only a guess.
//
// A known segfault stays known if a sanitizer catches it, unless the sanitizer reports an earlier
// error, such as a use after free.
//
// A check that times out, and a test that hangs, are grouped by the user's functions in which
// threads are stuck. Only the first of these rules that matches a thread of the run is used. Two
// hangs are one group if their threads:
// - are blocked in a send, because nobody reads, and one's functions are a subset of the other's;
// - wait for a lock, and have a function in common;
// - wait for anything else in a test's deadlock, and one's functions are a subset of the other's.
//
// These rules decide which hangs a known failure covers. New hangs are listed separately unless
// they have the same `place`. A linked replica that blocks, as on a mutex, is grouped like a crash.
//
// If programs have lost a value, the signature ends with the cause, as in "a lost write (not
// synced)", and `shrink` keeps that cause. So a known loss does not hide one with a different
// cause. If a lost write and a stale read have the same cause, a known file of either covers both.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/support/text/secrets.h"

namespace quorate::sim::endings {

// A field is empty if it does not apply, or if it varies between the runs of one bug.
struct Signature {
  std::string check = {};

  // What failed.
  std::string program = {};
  std::string role = {};     // "db", "finally" or "ready on db"; under `quorate test`, the test
  std::string subtest = {};  // as the output names it

  // How it failed. A *pattern* is text with * for each word that varies, and $NAME or
  // {secret:NAME} for a hidden value.
  std::string kind = {};           // "a lost write", "Segmentation fault", "KeyError", "deadlock"
  std::string message = {};        // a pattern
  std::string origin = {};         // the type of the first exception of a chain
  std::string ending = {};         // a pattern: how the process ended after the reported failure
  std::string cause_of_loss = {};  // "not synced"

  // Where it failed.
  std::string file = {};                    // the file of `line`, or else of `functions[0]`
  std::uint32_t line = 0;                   // only if it identifies the failure, as for a check
  std::vector<std::string> functions = {};  // the user's, innermost first; groups use two
  std::vector<std::string> waiting = {};    // for a hang: the user's blocked functions, sorted
  bool waits_for_lock = false;

  // The whole message of one run, as wording_of() returns it. It does not split groups, but it
  // identifies a failure whose line has shifted.
  std::string wording = {};

  // Returns whether the fields say how the run has failed.
  bool is_named() const { return !kind.empty() || !message.empty() || line != 0; }
  friend bool operator==(const Signature&, const Signature&) = default;
};

// The Signature::kind of a user's check that has not ended in time.
inline constexpr const char* kCommandHangs = "a hang";

// How similar two failures are, from most to least.
enum class Likeness : std::uint8_t {
  identical,  // the same group, and the same wording
  same,       // the same group, and a wording that differs only in its numbers
  reworded,   // the same group, but another wording
  // Within one build these are two groups. But an edit, other flags, another checkout or other
  // variables can turn one into the other.
  moved,
  guessed,  // at most moved, if a placeholder without a value stands for the other's words
  related,  // only the check and the cause of a loss are equal
  different,
};

// The only comparison of two failures. Without `values` it is symmetric, and a placeholder equals
// only itself. With them, `one` is a saved failure, and `other` was seen while those values held.
Likeness compare(const Signature& one, const Signature& other, const Secrets* values = nullptr);

inline bool is_same_group(Likeness likeness) { return likeness <= Likeness::reworded; }

// Returns each $NAME or {secret:NAME} of `text` that has none of the `values`.
std::vector<std::string> unset_placeholders(std::string_view text, const Secrets& values);

// Returns the name of the signature's group, without its check unless that is all it has:
// "kv (db): src/log.c: Segmentation fault, in trim, called by compact". Equal names mean the same
// group.
std::string place_text(const Signature& signature);

// Returns the start of `message`, without what any edit or checkout changes: places in the source,
// and addresses. Other numbers stay, since only they tell assert(step == 1) from assert(step == 2).
std::string wording_of(std::string_view message);

}  // namespace quorate::sim::endings
