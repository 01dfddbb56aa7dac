#include "sim/harness/search/shrink_steps.h"

#include <algorithm>
#include <charconv>
#include <optional>
#include <utility>

#include "reports/model/sweep_result.h"
#include "sim/harness/scenario/scenario_format.h"
#include "sim/harness/scenario/scenario_json.h"
#include "sim/harness/search/shorter.h"
#include "sim/harness/search/thin_faults.h"
#include "sim/harness/search/wider_faults.h"
#include "sim/harness/world/digest.h"
#include "sim/support/json/scenario_error.h"
#include "sim/support/text/hex.h"
#include "sim/support/text/utf8.h"

namespace quorate::sim {

namespace {

// Returns the steps in the order of their letters. Printed names have those, so add at the end.
std::vector<const Simplification*> lettered_steps() {
  std::vector<const Simplification*> all;
  for (const auto* const list : {&kReductions, &kShortenings, &kPlainerConditions})
    for (const Simplification& one : *list) all.push_back(&one);
  all.insert(all.end(), {&kWithoutData, &kLighterLoad, &kLastFaultsAlone});
  all.insert(all.end(), {&kMergedFaults, &kOneWideFault});
  return all;
}

// Removes the number with which the text begins, if any.
std::optional<std::uint64_t> consume_number(std::string_view& text, int base = 10) {
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number, base);
  if (error != std::errc()) return {};
  text.remove_prefix(static_cast<std::size_t>(end - text.data()));
  return number;
}

std::optional<Scenario> after_step(const NodeKind& kind, const Scenario& from, ShrinkStep step) {
  std::optional<Scenario> taken;
  step.simplification->offer(kind, from, [&](Scenario& copy) {
    if (step.copy-- == 0) taken = std::move(copy);
    return taken.has_value();
  });
  return taken;
}

}  // namespace

std::uint64_t hash_without_seed(const NodeKind& kind, Scenario scenario) {
  scenario.seed = 0;
  scenario.about.clear();
  Digest digest;
  for (const char byte : write_scenario(kind.format(), scenario))
    digest.add(static_cast<unsigned char>(byte));
  return digest.value();
}

std::uint8_t mark_of_check(std::string_view check) {
  return static_cast<std::uint8_t>(reports::fingerprint_of(check));
}

std::string ShrunkName::text() const {
  const std::vector<const Simplification*> all = lettered_steps();
  std::string name = original + '@' + std::to_string(seed) + ':';
  for (const std::size_t fault : faults)
    name += (name.back() == ':' ? "" : ".") + std::to_string(fault);
  for (const ShrinkStep& step : steps) {
    name += static_cast<char>('a' + (std::ranges::find(all, step.simplification) - all.begin()));
    if (step.copy > 0) name += std::to_string(step.copy);
  }
  return name + '-' + reports::in_hex(checksum, 2) + reports::in_hex(check_mark, 2);
}

std::optional<ShrunkName> ShrunkName::parse(std::string_view text) {
  const std::size_t at = text.rfind('@');
  if (at == text.npos) return {};
  const std::vector<const Simplification*> all = lettered_steps();
  std::string_view rest = text.substr(at + 1);
  ShrunkName name{std::string(text.substr(0, at)), consume_number(rest).value_or(0)};
  if (rest.starts_with(':')) rest.remove_prefix(1);
  while (const std::optional<std::uint64_t> fault = consume_number(rest)) {
    name.faults.push_back(*fault);
    if (rest.starts_with('.')) rest.remove_prefix(1);
  }
  while (!rest.empty() && rest[0] >= 'a' && rest[0] - 'a' < std::ssize(all)) {
    const Simplification* const simplification = all[static_cast<std::size_t>(rest[0] - 'a')];
    rest.remove_prefix(1);
    name.steps.push_back({simplification, consume_number(rest).value_or(0)});
  }
  if (rest.starts_with('-')) rest.remove_prefix(1);
  const auto byte_in = [](std::string_view digits) {
    return static_cast<std::uint8_t>(consume_number(digits, 16).value_or(0));
  };
  name.checksum = byte_in(rest.substr(0, 2));
  name.check_mark = byte_in(rest.substr(std::min<std::size_t>(rest.size(), 2)));
  return name.text() == text ? std::optional(name) : std::nullopt;
}

Scenario retrace(const NodeKind& kind, const Scenario& original, const ShrunkName& name) {
  std::optional<Scenario> shrunk = pinned(kind, original, name.seed);
  drop_expectations(*shrunk);
  if (!name.faults.empty()) shrunk = with_only_faults(*shrunk, name.faults);
  for (const ShrinkStep& step : name.steps)
    if (shrunk) shrunk = after_step(kind, *shrunk, step);
  if (!shrunk || static_cast<std::uint8_t>(hash_without_seed(kind, *shrunk)) != name.checksum)
    throw ScenarioError(reports::printable(name.text()) +
                        ": this shrunk scenario can't be rebuilt: the name is mistyped, or the "
                        "scenario, the nodes or quorate have changed; sweep again");
  shrunk->file = name.text();
  return *shrunk;
}

}  // namespace quorate::sim
