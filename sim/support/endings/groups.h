// Builds a Finding and its Signature from a program's output and exit status.
//
// A sweep groups the ends of programs by their role, and:
// - a signal, an exception, a panic of Go or a report of AddressSanitizer: by its kind, such as
//   KeyError, the two innermost functions of the user's code, and the file of the innermost one;
//   without such functions, by its message;
// - an assertion, a contract, or a panic of Rust: by its message, and its line or innermost
//   function. All callers share the lines of a library, and that of a precondition, so the user's
//   two innermost functions replace such a line. It stays only where there is no stack;
// - any other exit: by the exit code, its message, and an exception that comes right before that;
//   if it has no message, by the two functions that called exit().
//
// If `run` or `test` is a list, each command after the first adds its number: "sh (test, command
// 2)". A linked replica's crashes are grouped in the same way, and its exceptions also by their
// message. A file is named from the root of its git repository, so another checkout has the same
// groups. Of a message of more than 200 characters, a group uses only the first 120 and the last
// 80.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sim/support/endings/last_words.h"
#include "sim/support/endings/symbolizer.h"

namespace quorate::sim::endings {

// Returns the text without what varies between runs and machines. A word that has a digit becomes
// a *, as do months and weekdays. An absolute path loses its folder, and a long text its middle.
std::string without_numbers(std::string_view text);

// Returns the innermost functions of the user's code, without those that only report a crash.
std::vector<std::string> own_functions(const Frames& frames);

// Returns text such as ", in trim, called by main" for the first two `functions`. It names two
// because the first may be a helper that many failures share.
std::string in_functions(const std::vector<std::string>& functions);

// Returns the source lines of the user's two innermost frames, such as "log.cc:12". It takes two
// because the first may be in a shared helper.
std::set<std::string> lines_of(const Frames& frames);
// Returns all lines that locate a failure. They tell apart more bugs than a signature does, but any
// edit shifts them, so they count only within one build.
std::set<std::string> lines_of(const Finding& finding);

// Returns whether `cause` names a source line of the user's code that is itself at fault. `frames`
// are its stack, if known.
bool has_users_line(const Cause& cause, const Frames& frames = {});

// Returns the Finding for a failed check, without a signature.
Finding finding_of(const Cause& check);

// Returns the Finding for an exit or crash, without a signature. `stack` is where it happened.
Finding finding_of_end(const LastWords& words, Termination end,
                       const std::vector<CodeAddress>& stack, FileMemo memo = nullptr);

// Returns the signature of an exit or crash, without its check, program and role. A crash is
// identified by its kind and the user's functions on its stack. An assertion, a plain exit and a
// crash without such functions are identified by their message.
Signature signature_of_end(const LastWords& words, Termination end, const Finding& finding);

// Returns a signature that has only this kind, and the innermost of the user's functions.
Signature signature_of_stack(std::string kind, const Frames& frames);

// Returns a signature that has only the line of `place`, and the name of its file.
Signature signature_of_line(const std::string& place);

}  // namespace quorate::sim::endings
