#include "sim/search/failure_file.h"

#include <filesystem>

#include "reports/utf8.h"
#include "sim/json/json_cursor.h"
#include "sim/json/json_text.h"

namespace quorate::sim {

namespace {

bool is_failure_file(const JsonCursor& json) { return json.has("check") && json.has("scenario"); }

FailureFile failure_file_of(const JsonCursor& json) {
  return {.check = json["check"].text(),
          .place = json["place"].text(),
          .scenario = json["scenario"].text(),
          .seed = json["seed"].count(),
          .mistake = json.has("mistake") ? json["mistake"].text() : "",
          .commit = json.has("commit") ? json["commit"].text() : "",
          .is_mended = json.has("mended") && json["mended"].flag(),
          .shrunk = json.has("shrunk") ? reading::json_text(json["shrunk"].value()) : ""};
}

}  // namespace

FailureFile read_failure_file(const std::string& path) {
  const reading::JsonValue whole = reading::parse_json(reading::bytes_of_json_file(path), path);
  const JsonCursor json(whole, reading::Place(path));
  if (!is_failure_file(json))
    json.complain("this is not a kept failure; give --failures a folder of its own");
  return failure_file_of(json);
}

std::string failure_file_text(const FailureFile& file) {
  reading::JsonObject object;
  const auto add = [&object](const char* key, const std::string& text) {
    object.push_back({key, {reports::printable(text)}});
  };
  add("check", file.check);
  add("place", file.place);
  add("scenario", file.scenario);
  object.push_back({"seed", {reading::JsonNumber{std::to_string(file.seed)}}});
  if (!file.mistake.empty()) add("mistake", file.mistake);
  if (!file.commit.empty()) add("commit", file.commit);
  object.push_back({"mended", {file.is_mended}});
  if (!file.shrunk.empty())
    object.push_back({"shrunk", reading::parse_json(file.shrunk, "the shrunk scenario")});
  return reading::json_text({std::move(object)});
}

std::optional<std::string> shrunk_scenario_in(const std::string& path) {
  std::error_code error;
  if (!std::filesystem::is_regular_file(path, error)) return {};  // a pipe can be read only once
  const std::string text = reading::bytes_of_json_file(path);
  if (text.find("\"check\"") == std::string::npos) return {};  // spares scenarios a second parse
  const reading::JsonValue whole = reading::parse_json(text, path);
  const JsonCursor json(whole, reading::Place(path));
  if (!is_failure_file(json)) return {};
  const FailureFile file = failure_file_of(json);
  if (file.shrunk.empty())
    json.complain("this failure has no shrunk scenario; play " + reports::printable(file.scenario) +
                  " with --seed " + std::to_string(file.seed));
  return file.shrunk;
}

}  // namespace quorate::sim
