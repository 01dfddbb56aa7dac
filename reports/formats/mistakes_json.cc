// The known mistakes, and a search for them, as JSON.
#include "reports/formats/json_parts.h"
#include "reports/formats/json_report.h"

namespace quorate::reports {
namespace {

using sim::reading::JsonList;
using sim::reading::JsonObject;
using sim::reading::JsonValue;

JsonObject json_of_mistake(const MistakeResult& mistake, bool searched) {
  JsonObject json{{"name", mistake.name},
                  {"rule", mistake.rule},
                  {"profile", mistake.profile},
                  {"about", mistake.about},
                  {"source", mistake.source}};
  if (!searched) return json;
  const auto if_found = [&mistake](const JsonValue& value) {
    return mistake.found_after_seeds ? value : JsonValue();
  };
  JsonList seconds;
  for (const std::uint64_t us : mistake.us_by_start)
    seconds.emplace_back(static_cast<double>(us) / 1e6);
  json.insert(json.end(), {{"found_after_seeds", mistake.found_after_seeds},
                           {"check", if_found(mistake.check)},
                           {"sentence", if_found(mistake.sentence)},
                           {"seed", if_found(mistake.seed)},
                           {"repro", if_found(mistake.repro)},
                           {"median_seeds", mistake.median_seeds},
                           {"seeds_by_start", mistake.seeds_by_start},
                           {"median_seconds", static_cast<double>(mistake.median_us) / 1e6},
                           {"seconds_by_start", seconds}});
  return json;
}

JsonList json_of_mistakes(const MistakesResult& mistakes) {
  JsonList json;
  for (const MistakeResult& mistake : mistakes.mistakes) {
    if (mistakes.interrupted && !mistake.is_searched) continue;  // nothing can be said of it
    json.emplace_back(json_of_mistake(mistake, mistakes.searched));
  }
  return json;
}

}  // namespace

void write_json(std::ostream& out, const MistakesResult& mistakes) {
  put_json(out, json_of_mistakes(mistakes));
}

}  // namespace quorate::reports
