// Which word stands for which enumerator? The one place of both, for JSON, trace and report alike.
//
// Each enumerator is spelt as its word, so that one grep finds it everywhere. The reader, the
// published schema and all messages take their words from here.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "sim/harness/spec/scenario.h"

namespace quorate::sim {

std::string_view to_text(Distribution distribution);
std::string_view to_text(FaultKind kind);
std::string_view to_text(Direction direction);
std::string_view to_text(CorruptPart part);
std::string_view to_text(InjectedAck ack);
std::string_view to_text(Damage how);
std::string_view to_text(SubjectIs subject);
std::string_view to_text(Procedure procedure);
std::string_view to_text(Sites sites);
std::string_view to_text(Episode episode);
std::string_view to_text(CallError error);
std::string_view to_text(ExpectedOutcome outcome);
std::string_view to_text(Moment moment);

// The words of an enumeration, in the order of its declaration: it counts from 0, and after the
// last enumerator to_text says "?".
template <class Enum>
std::vector<std::string_view> words_of() {
  std::vector<std::string_view> words;
  for (int n = 0; to_text(static_cast<Enum>(n)) != "?"; ++n)
    words.push_back(to_text(static_cast<Enum>(n)));
  return words;
}

template <class Enum>
std::optional<Enum> from_text(std::string_view word) {
  for (int n = 0; to_text(static_cast<Enum>(n)) != "?"; ++n)
    if (to_text(static_cast<Enum>(n)) == word) return static_cast<Enum>(n);
  return std::nullopt;
}

}  // namespace quorate::sim
