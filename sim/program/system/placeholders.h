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

class Placeholders {
 public:
  // The system must outlive it, and have its roles before filled() is called.
  Placeholders(const System& system, std::string folder)
      : system_(system), folder_(std::move(folder)) {}

  // For that node. Throws ScenarioError. The result needs completed(), which is a step of its own
  // because {here} and secrets may have blanks and quotes that a command must not be split at.
  std::string filled(std::string_view text, int id, const reading::Place& at);
  std::string completed(std::string text) const;

  bool lists_spares = false;       // in {each} and {addresses}
  bool has_used_own_role = false;  // some address was not of a role that its placeholder names
  int subject = 0;                 // of the action that is being read; 0: none is
  reading::Words late;             // names that filled() leaves to filled_late()
  const Container* container = nullptr;  // of the machine that is being read
  bool has_shared_folder = false, has_used_shared_folder = false;
  std::set<std::filesystem::path> programs;  // that {folder_of:NAME} has found
  std::set<std::string> used_choices;
  std::set<std::string> near_misses;  // a sentence each

 private:
  std::optional<std::string> value_of(std::string_view name, int id, const reading::Place& at);
  // The role or machine that has this name in small letters; empty: there is none.
  std::string machines_like(std::string_view name) const;
  void warn_of_near_miss(std::string_view name);
  std::string address_named(std::string_view whose, const Role& own, const reading::Place& at);
  // Nothing: `name` is no form of {each} or {addresses}.
  std::optional<std::string> list_of(std::string_view name, const Role& own,
                                     const reading::Place& at);

  const System& system_;
  std::string folder_;
};

// The text in a form that filled() turns into that text again.
std::string without_placeholders(std::string text);

// Gives one of Placeholders::late its value: in a text, or in a command's words and variables.
std::string filled_late(std::string text, std::string_view name, std::string_view value);
SystemCommand filled_late(SystemCommand command, std::string_view name, std::string_view value);

}  // namespace quorate::sim::program
