// C and C++: what their libraries and the sanitizers print.
#include <csignal>
#include <cstring>

#include "sim/support/endings/formats.h"
#include "sim/support/endings/origins.h"
#include "sim/support/endings/readers.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::endings {

namespace {

// "a.c:3:5: runtime error: ...". The program goes on, unless it was compiled not to recover.
// "runtime error: " is also what many programs call their own errors. These words are the
// sanitizer's, and each of its messages has some.
bool is_worded_as_undefined(std::string_view message) {
  return contains_any(
      message,
      {"type '", "of type ", "in type ", "null pointer", "pointer overflow", "overflowed to",
       "division by zero", "shift exponent", "left shift of", "execution reached",
       "variable length array", "passing zero to", "misaligned address", "byte alignment"});
}

void read_undefined_behaviour(const Output& output, std::size_t at, Causes& found) {
  const std::string source = source_in(output[at]), column = between(output[at], source, " ");
  if (source.empty() || !contains_any(output[at], {source + column + " runtime error: "})) return;
  Cause finding = failed_check("", source, between(output[at], source + column), at);
  while (output.is_indented(finding.end) || output[finding.end].starts_with("SUMMARY: Undefined"))
    ++finding.end;
  found.push_back(finding);
  if (!is_worded_as_undefined(between(output[at], " runtime error: "))) return;
  finding.kind = Cause::Kind::memory_fault;
  finding.certainty = Certainty::possible;
  finding.exit_code = 1;
  found.push_back(finding);
}

// Returns the first stack between those lines. A frame is "#0 0x5f1 in load(int) /src/a.cc:2", or
// has "(/bin/a+0x5f1)" in place of its source.
std::vector<CodeAddress> sanitizer_frames(const Output& output, std::size_t from, std::size_t to) {
  std::vector<CodeAddress> frames;
  for (std::size_t at = output.find(from, {" #0 0x"}).value_or(to);
       at < to && output.text(at).starts_with('#'); ++at) {
    const std::string call = between(output[at], " in ", " (BuildId: ");
    if (const std::size_t blank = call.rfind(' '); blank != call.npos)
      frames.push_back(
          {"", 0, call.substr(0, blank),
           call.ends_with(')') ? between(call.substr(blank), "(", "+0x") : call.substr(blank + 1)});
  }
  return frames;
}

// A signal that a sanitizer has caught is the same crash as in a build without the sanitizer.
std::string type_in_summary(std::string_view line) {
  const std::string error = between(line, "Sanitizer: ", " ");
  if (error == "SEGV" || error == "stack-overflow") return ::strsignal(SIGSEGV);
  if (error == "BUS") return ::strsignal(SIGBUS);
  if (error == "FPE") return ::strsignal(SIGFPE);
  return between(line, ": ", " ") + ' ' + error;
}

}  // namespace

void read_libc(const Output& output, Causes& found) {
  for (std::size_t at = 0; at < output.size(); ++at) {
    const std::string_view line = output[at];
    Cause cause{.certainty = Certainty::certain, .may_abort = true, .line = at, .end = at + 1};
    if (contains_any(line, {": Assertion `", ": Assertion '"}) && line.ends_with(" failed.")) {
      cause.kind = Cause::Kind::assertion;
      cause.source = source_in(line);
      cause.message = line.substr(line.find("Assertion "));
      cause.quotes_code = true;
      // libstdc++ prints hundreds of characters of templates, and its files may have no extension.
      if (const std::string place = between(line, "", ": ");
          origin_of("", place) == Origin::runtime) {
        cause.source = place;
        cause.headline = cause.message;
      }
    } else if (line.starts_with("contract violation in function ") &&
               contains_any(output[at + 1], {"terminating: yes"})) {
      cause.kind = Cause::Kind::assertion;
      cause.source = between(line, " at ", ": ");
      cause.message = "contract violation: " + between(line, " at " + cause.source + ": ");
      cause.headline = cause.place() + ": " + cause.message;
      cause.quotes_code = true;
      cause.is_precondition = output[at + 1].contains("assertion_kind: pre");
      cause.end = at + (output[at + 2].starts_with("terminate called without") ? 3 : 2);
    } else if (line.starts_with("Assertion failed: ")) {  // musl
      cause.kind = Cause::Kind::assertion;
      cause.certainty = Certainty::possible;
    } else if (starts_with_any(line, {"double free or ", "free(): ", "malloc(): ", "realloc(): ",
                                      "munmap_chunk(): ", "corrupted size vs.", "corrupted double-",
                                      "*** stack smashing", "*** buffer overflow"})) {
      cause.kind = Cause::Kind::memory_fault;
      cause.type = "corrupted memory";  // the wording depends on the layout of the heap
      cause.certainty = Certainty::possible;
    } else {
      continue;
    }
    if (cause.headline.empty()) cause.headline = trimmed(line);
    found.push_back(std::move(cause));
  }
}

void read_cpp_exceptions(const Output& output, Causes& found) {
  for (std::size_t at = 0; at < output.size(); ++at) {
    const std::string type = between(output[at], "terminate called after throwing an instance of ");
    // By this one a test framework leaves a failed check, and its reader names that.
    if (type.empty() || contains_any(type, {"::TestFailureException"})) continue;
    const std::string what = between(output[at + 1], "  what(): ");
    found.push_back({.certainty = Certainty::certain,
                     .headline = "uncaught " + type + (what.empty() ? "" : ": " + what),
                     .type = "uncaught " + type,
                     .may_abort = true,
                     .line = at,
                     .end = at + (what.empty() ? 1 : 2)});
  }
}

void read_sanitizers(const Output& output, Causes& found) {
  std::optional<std::size_t> report;  // its first line
  for (std::size_t at = 0; at < output.size(); ++at) {
    const std::string_view line = output[at];
    if (contains_any(line, {": runtime error: "})) read_undefined_behaviour(output, at, found);
    if (!contains_any(line, {"Sanitizer: "})) continue;
    if (contains_any(line, {"==ERROR: ", "WARNING: "})) report = at;
    if (!line.starts_with(kSummaryOfSanitizer) || contains_any(line, {": undefined-behavior "}))
      continue;
    found.push_back({.kind = Cause::Kind::memory_fault,
                     .certainty = report ? Certainty::certain : Certainty::likely,
                     .headline = between(line, "SUMMARY: "),
                     .type = type_in_summary(line),
                     .frames = sanitizer_frames(output, report.value_or(at), at),
                     .exit_code = kAnyExitCode,
                     .may_abort = true,
                     .line = at,
                     .end = at + 1});
  }
}

}  // namespace quorate::sim::endings
