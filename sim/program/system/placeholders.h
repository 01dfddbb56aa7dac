// Fills in the placeholders of a system file, such as {id} and {addresses}.
//
// Other braces stay as they are, and so does a shell's ${id}. {\id} gives {id}.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "sim/program/system/system.h"
#include "sim/support/json/place.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::program {

// This byte and "{NAME}" stand for a value that is filled in later. No string in JSON has the byte.
inline constexpr char kLateMark = '\xff';

// A word that is just {secret:NAME...} gives the words of that value, as ${FLAGS} does in a command
// of Compose.
inline constexpr std::string_view kSpreadMark = "...";

class Placeholders {
 public:
  // `system` must outlive this object, and have its roles before filled() is called.
  Placeholders(const System& system, std::string folder)
      : system_(system), folder_(std::move(folder)) {}

  // Fills in `text` for node `id`. Throws ScenarioError. Pass the result to completed(), which adds
  // {here} and secrets: their values may contain spaces and quotes, at which a command must not be
  // split.
  std::string filled(std::string_view text, int id, const reading::Place& at);
  std::string completed(std::string text) const;
  std::vector<std::string> completed_words(const std::vector<std::string>& words,
                                           const reading::Place& at) const;

  bool lists_spares = false;  // {each} and {addresses} include the spares
  // Whether an address placeholder without a role has defaulted to the node's own role.
  bool has_used_own_role = false;
  int subject = 0;      // while an action is parsed: the node that it acts on; otherwise 0
  reading::Words late;  // names that filled() leaves to filled_late()
  const Container* container = nullptr;  // the container of the machine being read, if it has one
  std::map<int, std::string> servers;    // the value of {server}, by node
  bool has_shared_folder = false, has_used_shared_folder = false;
  std::set<std::filesystem::path> programs;  // the programs that {folder_of:NAME} has found
  std::set<std::string> used_choices;
  std::set<std::string> near_misses;  // warnings about placeholders that seem misspelled

 private:
  std::optional<std::string> value_of(std::string_view name, int id, const reading::Place& at);
  // Returns `name` in lower case if that is a role or a machine, and otherwise an empty string.
  std::string machines_like(std::string_view name) const;
  void warn_of_near_miss(std::string_view name);
  std::string address_named(std::string_view whose, const Role& own, const reading::Place& at);
  // Expands a form of {each}, {others} or {addresses}. Returns nullopt for any other `name`.
  std::optional<std::string> list_of(std::string_view name, int id, const reading::Place& at);

  const System& system_;
  std::string folder_;
};

// Escapes all placeholders, so that filled() turns the result into `text` again.
std::string without_placeholders(std::string text);

// Replaces the placeholder `name`, one of Placeholders::late, by `value`: in a string, or in a
// command's arguments and environment.
std::string filled_late(std::string text, std::string_view name, std::string_view value);
SystemCommand filled_late(SystemCommand command, std::string_view name, std::string_view value);

}  // namespace quorate::sim::program
