// A complete custom workload for tests: a grow-only set. Tests run it on replicas and programs.
//
//   add 7   ok
//   list    ok 3 7
#pragma once

#include <quorate/words.h>

#include <algorithm>
#include <string>

#include "sim/harness/workload/catalogue.h"
#include "sim/harness/workload/text_workload.h"

namespace quorate::sim::workload {

class GrowingSet final : public TextWorkload {
 public:
  static void add_to_catalogue() {
    catalogue().push_back({.name = "set",
                           .promises = {},
                           .checks = {{"always_keeps_elements", "a list has each confirmed add"}},
                           .make = [](const Promises&) { return std::make_unique<GrowingSet>(); }});
  }

  void start(const Draw& draw, std::uint32_t /*clients*/) override {
    lists_percent_ = draw(50);
    added_ = 0;
  }
  std::string next(const Draw& draw, std::uint32_t /*client*/, bool must_write) override {
    return !must_write && draw(100) < lists_percent_ ? "list" : "add " + std::to_string(++added_);
  }
  bool is_write(std::string_view request) const override { return request != "list"; }
  std::string expected(std::string_view request, std::string_view answer) const override {
    if (is_write(request)) return answer.empty() ? "" : "nothing";
    return answer.find_first_not_of("0123456789 ") == answer.npos ? "" : "numbers";
  }
  std::vector<std::string> final_requests(const History& /*history*/) const override {
    return {"list"};
  }

  Finding check(const History& history, bool /*is_whole*/) const override {
    for (std::uint32_t list = 0; list < history.size(); ++list) {
      if (is_write(history[list].request) || history[list].fate != Fate::ok) continue;
      const std::vector<std::string> shown = quorate::words(history[list].answer);
      for (std::uint32_t add = 0; add < list; ++add)
        if (is_write(history[add].request) && history[add].fate == Fate::ok &&
            history[add].ended < history[list].began &&
            std::ranges::count(shown, quorate::words(history[add].request).back()) == 0)
          return {.check = "always_keeps_elements",
                  .name = "lost element",
                  .sentence = "lost element: " + history[add].request + " is in no later list",
                  .operations = {add, list}};
    }
    return {};
  }

 private:
  std::uint64_t lists_percent_ = 0;
  std::uint64_t added_ = 0;
};

}  // namespace quorate::sim::workload
