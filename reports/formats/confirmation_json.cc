#include "reports/formats/json_parts.h"
#include "reports/model/confirmation.h"

namespace quorate::reports {

void map_confirmation(const sim::JsonMapping& parent, std::optional<Confirmation>& given) {
  if (!parent.has("real", given.has_value())) return;
  Confirmation& real = given ? *given : given.emplace();
  const sim::JsonMapping json = parent["real"];
  json["tries"].count(real.tries);
  json["confirmed"].count(real.confirmed);
  json.derived("verdict", verdict_of(real));
  json["failed_otherwise"].count(real.failed_otherwise);
  json["undecided"].count(real.undecided);
  json["reason"].text_or_null(real.reason);
  json["missed"].text_or_null(real.missed);
  if (std::optional<bool>& fails = real.fails_without_faults;
      json.has("fails_without_faults", fails.has_value()))
    json["fails_without_faults"].flag(fails ? *fails : fails.emplace());
  if (json.has("tries_without_faults", real.tries_without_faults > 0)) {
    json["tries_without_faults"].count(real.tries_without_faults);
    json["confirmed_without_faults"].count(real.confirmed_without_faults);
  }
  if (json.has("by_kernel", !real.by_kernel.empty())) json["by_kernel"].texts(real.by_kernel);
  if (json.has("injected", !real.injected.empty())) json["injected"].texts(real.injected);
  if (json.has("fallbacks", !real.fallbacks.empty())) json["fallbacks"].texts(real.fallbacks);
  json["left_out"].texts(real.left_out);
  json["seen"].text_or_null(real.seen);
  json["steps"].texts(real.steps);
}

}  // namespace quorate::reports
