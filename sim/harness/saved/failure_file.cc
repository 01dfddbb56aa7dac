#include "sim/harness/saved/failure_file.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <string_view>

#include "reports/formats/json_parts.h"
#include "sim/harness/explain/repository_path.h"
#include "sim/harness/saved/migration.h"
#include "sim/support/json/input_file.h"
#include "sim/support/json/json_mapping.h"
#include "sim/support/json/json_text.h"
#include "sim/support/json/line_pattern.h"
#include "sim/support/json/retired.h"
#include "sim/support/json/scenario_error.h"
#include "sim/support/json/text_file.h"
#include "sim/support/text/utf8.h"

namespace quorate::sim {

namespace {

bool is_failure_file(const JsonMapping& json) { return json.has("check") && json.has("scenario"); }

// All that map_failure_file() may read.
constexpr std::string_view kFailureKeys[] = {
    "check",  "place",       "message",   "grouping",     "scenario",
    "seed",   "mistake",     "commit",    "version",      "build_ids",
    "mended", "known",       "reason",    "rates",        "known_assertions",
    "real",   "shrunk",      "digest",    "symptoms",     "match",
    "role",   "rates_match", "signature", "similar_runs", "unshrunk"};

void map_failure_file(const JsonMapping& json, FailureFile& file) {
  json["check"].text(file.check);
  json["place"].text(file.place);
  if (json.has("role", !file.role.empty())) json["role"].text(file.role);
  if (json.has("message", !file.message.empty())) json["message"].text(file.message);
  if (json.has("grouping", file.grouping > 1)) json["grouping"].count(file.grouping, 1);
  reports::map_signature(json, file.check, file.signature);
  json["scenario"].text(file.scenario);
  json["seed"].count(file.seed);
  if (json.has("mistake", !file.mistake.empty())) json["mistake"].text(file.mistake);
  if (json.has("commit", !file.commit.empty())) json["commit"].text(file.commit);
  if (json.has("version", !file.version.empty())) json["version"].text(file.version);
  if (json.has("digest", file.digest != 0)) json["digest"].digest(file.digest);
  if (json.has("build_ids", !file.build_ids.empty())) json["build_ids"].texts(file.build_ids);
  if (json.has("mended")) json["mended"].flag(file.is_mended);
  if (json.has("similar_runs", file.similar_runs > 0))
    json["similar_runs"].count(file.similar_runs);
  if (json.has("known")) json["known"].flag(file.is_known);
  if (json.has("reason")) json["reason"].text(file.reason);
  if (json.has("match", !file.match.empty())) {
    const JsonMapping match = json["match"];
    match.text(file.match);
    const std::string problem = LinePattern(file.match).problem();
    match.require(problem.empty(), "this is not a valid regular expression: " + problem);
  }
  if (json.has("symptoms", !file.listed_messages.empty()))
    json["symptoms"].texts(file.listed_messages);
  if (json.has("rates_match", !file.rates_match.empty()))
    json["rates_match"].text(file.rates_match);
  reports::map_rates(json, file.rates);
  if (json.has("known_assertions", !file.known_assertions.empty()))
    json["known_assertions"].texts(file.known_assertions);
  reports::map_confirmation(json, file.real);
  if (json.has("shrunk", !file.shrunk.empty()))
    json["shrunk"].nested_json(file.shrunk, "the shrunk scenario");
  if (json.has("unshrunk", !file.unshrunk.empty()))
    json["unshrunk"].nested_json(file.unshrunk, "the unshrunk scenario");
}

// Up to 0.5.0, rates had paths as they were typed, and a test's file had those of all other tests.
reports::Rates plain_rates(const FailureFile& file) {
  const bool is_of_test = file.check == reports::kTestCheck;
  reports::Rates rates;
  for (const auto& [scenario, rate] : file.rates) {
    if (is_of_test && scenario != file.scenario) continue;
    reports::Rate& best = rates[is_of_test ? scenario : plain_path(scenario)];
    if (rate.runs > best.runs) best = rate;
  }
  return rates;
}

FailureFile failure_file_of(const reading::JsonValue& whole, const JsonMapping& json) {
  FailureFile file;
  map_failure_file(json, file);
  file.rates = plain_rates(file);
  reword_old_file(file);
  reading::JsonObject others = *without_retired(reading::UsersFile::saved_failure, whole).object();
  std::erase_if(others, [](const reading::JsonMember& member) {
    return std::ranges::contains(kFailureKeys, member.key);
  });
  if (!others.empty()) file.other_keys = reading::json_line(others);
  return file;
}

// Nothing unless the file is a pack.
std::optional<std::string> failure_text_in_pack(const std::string& path) {
  constexpr std::size_t kHeaderBytes = 512, kSizeAt = 124;  // of tar; the size is in octal digits
  std::error_code none;
  if (!std::filesystem::is_regular_file(path, none)) return {};
  std::ifstream in(path, std::ios::binary);
  std::string header(kHeaderBytes, '\0');
  in.read(header.data(), kHeaderBytes);
  if (!header.starts_with(kFailureInPack + std::string(1, '\0'))) return {};
  const std::size_t size = std::strtoul(&header[kSizeAt], nullptr, 8);
  std::string text(std::min(size, reading::kLargestText), '\0');
  if (!in.read(text.data(), std::ssize(text)))
    throw ScenarioError(path + ": the pack is cut short");
  return text;
}

}  // namespace

bool is_pack(const std::string& path) try {
  return failure_text_in_pack(path).has_value();
} catch (const ScenarioError&) {
  return true;
}

reports::Rates rates_in(const FailureFile& file) {
  return file.rates_match == file.effective_match() ? file.rates : reports::Rates();
}

FailureFile read_failure_file(const std::string& path) {
  const reading::JsonValue whole = reading::parse_json(reading::read_text_file(path), path);
  const JsonMapping json(whole, reading::Place(path));
  json.require(is_failure_file(json),
               "this is not a saved failure; give --failures a folder of its own");
  return failure_file_of(whole, json);
}

std::string failure_file_text(const FailureFile& file) {
  FailureFile plain = file;
  for (std::string* text : {&plain.check, &plain.place, &plain.message, &plain.scenario,
                            &plain.mistake, &plain.commit, &plain.version, &plain.role})
    *text = reports::printable(*text);
  for (std::string& id : plain.build_ids) id = reports::printable(id);
  reading::JsonValue json = mapped_json(plain, map_failure_file);
  if (file.other_keys.empty()) return reading::json_text(json);
  // They follow the reason, which is the user's, too.
  const reading::JsonValue others = reading::parse_json(file.other_keys, "the other keys");
  auto& members = std::get<reading::JsonObject>(json.held);
  members.insert(std::ranges::find(members, "reason", &reading::JsonMember::key) + 1,
                 others.object()->begin(), others.object()->end());
  return reading::json_text(json);
}

FailureFile with_changes(const FailureFile& base, const FailureFile& ours,
                         const FailureFile& theirs) {
  const auto members_in = [](const FailureFile& file) {
    return *reading::parse_json(failure_file_text(file), "a saved failure").object();
  };
  const reading::JsonObject before = members_in(base), changed = members_in(ours);
  reading::JsonObject all = members_in(theirs);
  for (const std::string_view key : kFailureKeys) {
    const auto text_in = [key](const reading::JsonObject& members) {
      const reading::JsonValue* const value = reading::find(members, key);
      return value == nullptr ? "" : reading::json_line(*value);
    };
    if (text_in(all) != text_in(before)) continue;
    std::erase_if(all, [key](const reading::JsonMember& member) { return member.key == key; });
    if (const reading::JsonValue* const value = reading::find(changed, key))
      all.push_back({std::string(key), *value});
  }
  const reading::JsonValue whole(std::move(all));
  return failure_file_of(whole, JsonMapping(whole, reading::Place("a saved failure")));
}

std::optional<FailureFile> read_if_failure_file(const std::string& path) {
  std::error_code error;
  if (!std::filesystem::is_regular_file(path, error)) return {};  // a pipe can be read only once
  const std::optional<std::string> packed = failure_text_in_pack(path);
  const std::string text =
      packed ? *packed : reading::InputFile(path).read(reading::kLargestText + 1);
  if (!text.contains("\"check\"")) return {};  // spares scenarios a second parse
  // A test may have the name of its program.
  if (text.starts_with("\177ELF") || text.starts_with("#!")) return {};
  const reading::JsonValue whole = reading::parse_json(reading::text_from_bytes(text, path), path);
  const JsonMapping json(whole, reading::Place(path));
  if (!is_failure_file(json)) return {};
  return failure_file_of(whole, json);
}

}  // namespace quorate::sim
