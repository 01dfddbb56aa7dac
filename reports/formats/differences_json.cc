#include "reports/formats/differences_json.h"

#include "reports/formats/json_words.h"

namespace quorate::reports {

void map_differences(const sim::JsonMapping& parent, Differences& all) {
  if (!parent.has("differences", !all.empty())) return;
  parent["differences"].list(all, [](const sim::JsonMapping& item, Difference& one) {
    map_word(item["kind"], one.kind,
             {Difference::kKindWords.begin(), Difference::kKindWords.end()});
    item["subject"].text(one.subject);
    item["text"].text(one.text);
    item["remedy"].text(one.remedy);
    item["open"].flag(one.is_open);
  });
}

}  // namespace quorate::reports
