#include "sim/harness/explain/story_row.h"

#include <algorithm>

#include "sim/harness/run/trace.h"

namespace quorate::sim {

namespace {

bool ends_with_http_method(std::string_view words) {
  constexpr std::string_view kMethods[] = {"GET ", "HEAD ", "PUT ", "POST ", "PATCH ", "DELETE "};
  return std::ranges::any_of(kMethods, [words](auto method) { return words.ends_with(method); });
}

// The path of a file loses its first folders, and a long number its middle. `before` is the text
// that precedes the word.
std::string short_word(std::string word, std::string_view before) {
  constexpr std::size_t kLongestPath = 24, kLongestWord = 36, kKeptAtEachEnd = 10;
  for (std::size_t at = 0; (at = word.find("....", at)) != word.npos;)
    word.replace(at, word.find_first_not_of('.', at) - at, "...");
  if (word.size() > kLongestPath && word.starts_with('/') && !ends_with_http_method(before))
    word.erase(
        0,
        std::min(word.find('/', word.size() - kLongestPath), word.rfind('/', word.size() - 2)) + 1);
  const auto is_ascii = [](unsigned char byte) { return byte < 0x80; };
  if (word.size() > kLongestWord && std::ranges::all_of(word, is_ascii) &&
      std::ranges::count_if(word, [](char c) { return c >= '0' && c <= '9'; }) >
          std::ssize(word) / 2)
    word.replace(kKeptAtEachEnd, word.size() - 2 * kKeptAtEachEnd, "...");
  return word;
}

}  // namespace

std::string with_short_words(std::string_view text) {
  std::string shorter;
  for (std::size_t end = 0; (end = text.find(' ')) != text.npos; text.remove_prefix(end + 1))
    shorter += short_word(std::string(text.substr(0, end)), shorter) + ' ';
  return shorter + short_word(std::string(text), shorter);
}

reports::ShortStory::Row story_row(const RunEvent& event, std::string_view words,
                                   const Scenario& scenario) {
  const bool is_fault = event.type == RunEvent::Type::fault;
  const Party party = is_fault ? event.peer : event.party;
  std::string who = party == 0 ? "" : name_of(party, scenario);
  if (party != 0 && words.starts_with(who + (is_fault ? " " : ": ")) &&
      !words.starts_with(who + " and "))
    words.remove_prefix(words.find(' ', who.size()) + 1);
  else if (is_fault)
    who.clear();
  const bool is_damage = event.type == RunEvent::Type::receive && event.is_damaged;
  return {.at_us = event.at.us(),
          .who = who,
          .what = with_short_words(words),
          .event = event.number,
          .is_fault = is_fault || is_damage || event.is_intervention(),
          .fault = is_fault || event.is_intervention() ? event.fault + 1 : 0};
}

}  // namespace quorate::sim
