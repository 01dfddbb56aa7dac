#include "sim/program/system/compose_services.h"

#include <algorithm>

#include "core/base/parse_number.h"
#include "sim/harness/spec/scenario.h"
#include "sim/support/json/json_text.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program {

namespace {

using namespace reading;

// Follows each plain `depends_on`, and with `follows_all` the others, too. Returns the services
// that it meets with a condition.
std::set<std::string> awaited_services(const JsonObject& services, const std::string& first,
                                       bool follows_all) {
  std::set<std::string> awaited;
  std::vector<std::string> reached{first};
  for (std::size_t nth = 0; nth < reached.size(); ++nth)
    for (const auto& [other, need] :
         members_of(member_of(find(services, reached[nth]), "depends_on"))) {
      const std::string condition = text_member(&need, "condition");
      const bool is_plain = condition.empty() || condition == "service_started";
      if (!is_plain && find(services, other) != nullptr) awaited.insert(other);
      if ((is_plain || follows_all) && !std::ranges::contains(reached, other))
        reached.push_back(other);
    }
  return awaited;
}

bool can_be_one_role(const JsonObject& services, const std::vector<std::string>& members) {
  const auto traits_of = [&](const std::string& name) {
    const JsonValue *const service = find(services, name), *const build =
                                                               member_of(service, "build");
    return std::pair(build != nullptr ? json_line(*build) : text_member(service, "image"),
                     restart_policy_of(service));
  };
  const auto is_member = [&](const std::string& name) {
    return std::ranges::contains(members, name);
  };
  for (const std::string& member : members) {
    if (traits_of(member) != traits_of(members.front())) return false;
    // A role starts as a whole, so no other service can come between its members.
    for (const std::string& other : awaited_services(services, member, /*follows_all=*/true))
      if (!is_member(other) &&
          std::ranges::any_of(awaited_services(services, other, /*follows_all=*/true), is_member))
        return false;
  }
  return members.size() > 1;
}

}  // namespace

std::string with_single_dollars(std::string text) {
  for (std::size_t at = 0; (at = text.find("$$", at)) != text.npos; ++at) text.erase(at, 1);
  return text;
}

std::int64_t replicas_in(const JsonValue* service) {
  for (const JsonValue* const count :
       {member_of(member_of(service, "deploy"), "replicas"), member_of(service, "scale")})
    if (count != nullptr && count->number() != nullptr)
      return std::clamp<std::int64_t>(count->number()->as_int64().value_or(1), 0, kMaxNodes);
  return 1;
}

std::string restart_policy_of(const JsonValue* service) {
  const JsonValue* const policy = member_of(member_of(service, "deploy"), "restart_policy");
  const std::string word =
      policy != nullptr ? text_member(policy, "condition") : text_member(service, "restart");
  if (word.starts_with("on-failure")) return "on-failure";
  return word == "no" || word == "none" || (word.empty() && policy == nullptr) ? "no" : "always";
}

int number_of_service(const std::string& service) {
  const std::string digits = service.substr(service.find_last_not_of("0123456789") + 1);
  return parse_number<int>(digits).value_or(-1);
}

std::set<std::string> ComposeServices::conditions_on(const std::string& service) const {
  std::set<std::string> conditions;
  for (const auto& [name, keys] : all)
    if (const JsonValue* const need = member_of(member_of(&keys, "depends_on"), service))
      conditions.insert(text_member(need, "condition"));
  return conditions;
}

std::set<std::string> ComposeServices::awaited_by(const std::string& service) const {
  return awaited_services(all, service, /*follows_all=*/false);
}

// A worker has the same keys, so only the name tells them apart. Cassandra's `seed` is a server,
// but depends on nothing.
bool ComposeServices::looks_like_job(const std::string& service) const {
  const JsonValue* const keys = find(all, service);
  const auto has = [&](const char* key) { return member_of(keys, key) != nullptr; };
  std::string words = '-' + ascii_lower(service) + '-';
  std::ranges::replace(words, '_', '-');
  return contains_any(words, {"-seed", "-migrat", "-init-", "-setup-", "-bootstrap-"}) &&
         has("depends_on") && !has("ports") && !has("expose") && !has("healthcheck") &&
         restart_policy_of(keys) != "always" && replicas_in(keys) == 1 &&
         !conditions_on(service).contains("service_completed_successfully");
}

bool ComposeServices::is_one_time(const std::string& service) const {
  return conditions_on(service).contains("service_completed_successfully") ||
         looks_like_job(service);
}

std::map<std::string, std::vector<std::string>> ComposeServices::clusters() const {
  std::map<std::string, std::vector<std::string>> found;
  for (const auto& [name, keys] : all)
    if (number_of_service(name) >= 0 && replicas_in(&keys) == 1 && !is_one_time(name)) {
      const std::string stem = name.substr(0, name.find_last_not_of("0123456789") + 1);
      found[stem.substr(0, stem.find_last_not_of("-_.") + 1)].push_back(name);
    }
  std::erase_if(found, [this](const auto& one) { return !can_be_one_role(all, one.second); });
  for (auto& [stem, members] : found) std::ranges::stable_sort(members, {}, number_of_service);
  return found;
}

}  // namespace quorate::sim::program
