// The services of a compose file: how they wait for each other, and which of them form clusters.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/support/json/json_value.h"

namespace quorate::sim::program {

// Replaces each $$, which is how Compose writes a dollar sign, by $.
std::string with_single_dollars(std::string text);

std::int64_t replicas_in(const reading::JsonValue* service);
// Returns "no", "on-failure" or "always".
std::string restart_policy_of(const reading::JsonValue* service);
// Returns the number at the end of a service's name, or -1.
int number_of_service(const std::string& service);

struct ComposeServices {
  // Returns the conditions with which others depend on the service.
  std::set<std::string> conditions_on(const std::string& service) const;
  // Returns the services that must be healthy or complete before this one starts. A plain
  // `depends_on` waits only for the other's start, and so for whatever the other waits for.
  std::set<std::string> awaited_by(const std::string& service) const;
  // Guesses whether the service is a one-time job, although no other waits for its end.
  bool looks_like_job(const std::string& service) const;
  bool is_one_time(const std::string& service) const;
  // Returns the groups of services whose names differ only in a final number, and that have the
  // same image and restart policy. The key is the rest of the name; each group is sorted by number.
  std::map<std::string, std::vector<std::string>> clusters() const;

  reading::JsonObject all;
};

}  // namespace quorate::sim::program
