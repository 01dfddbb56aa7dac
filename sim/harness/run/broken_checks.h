// The violations of one run that went on after the first one, in order.
//
// One bug violates a check again and again. If the sentences of violations differ only in their
// numbers, only the first is kept.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "sim/harness/check/verdict.h"
#include "sim/support/text/strings.h"

namespace quorate::sim {

class BrokenChecks {
 public:
  // Adds `violated`, unless a similar violation is already there. Returns whether it was added.
  bool add(const Violated& violated) {
    const auto is_alike = [&violated](const Violated& before) {
      return before.check == violated.check &&
             without_digits(before.sentence) == without_digits(violated.sentence);
    };
    if (std::any_of(all_.begin(), all_.end(), is_alike)) return false;
    all_.push_back(violated);
    return true;
  }
  void clear() { all_.clear(); }
  const std::vector<Violated>& all() const { return all_; }

 private:
  std::vector<Violated> all_;
};

}  // namespace quorate::sim
