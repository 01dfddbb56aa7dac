// Checks a failure's screen as its reader would: each event of the headline must have a row.
#pragma once

#include <doctest/doctest.h>

#include <algorithm>
#include <string>
#include <utility>

#include "sim/support/json/line_pattern.h"
#include "sim/support/text/strings.h"

// Returns how many events the headline names.
inline int check_rows_of_headline(const std::string& screen) {
  using quorate::sim::LinePattern;
  // The words for an event, and those of its row. A $ is replaced by the last group.
  constexpr std::pair<const char*, const char*> kEvents[] = {
      {R"((write of|had read|found|SET k\d+) (c\d+\.\d+))", R"((SET|CAS) .*$|is set)"},
      {R"(client (\d+) found)", R"(client-$ +(GET|CAS|DEL|gets an answer))"},
      {R"((node-\d+) leads)", "$ .*lead"},
      {R"((node-\d+) is the leader)", "$ .*lead"},
      {R"re(printed "([a-z0-9 :=]+)")re", "$"}};
  const std::size_t gap = screen.find("\n\n");
  std::string headline = screen.substr(0, gap);
  std::ranges::replace(headline, '\n', ' ');
  const auto rows =
      quorate::sim::split_lines(screen.substr(gap, screen.find("\n\n", gap + 2) - gap));
  int count = 0;
  for (const auto& [words, form] : kEvents) {
    const LinePattern event(words);
    std::string rest = headline;  // `found` points into it
    for (auto found = event.groups_in(rest); !found.empty(); ++count) {
      std::string wanted = form;
      const LinePattern row(wanted.replace(wanted.find('$'), 1, *found.back()));
      const bool has_row =
          std::ranges::any_of(rows, [&](const auto& one) { return row.is_in(one); });
      CHECK_MESSAGE(has_row, wanted, " in ", screen);
      rest.erase(0, static_cast<std::size_t>(found[0]->data() - rest.data()) + found[0]->size());
      found = event.groups_in(rest);
    }
  }
  return count;
}
