#include "sim/suite/invocation.h"

#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <sstream>
#include <utility>

#include "core/base/bad_input.h"
#include "reports/model/sweep_result.h"
#include "sim/harness/world/choice.h"
#include "sim/program/system/dotenv_secrets.h"
#include "sim/program/system/hidden_arguments.h"
#include "sim/support/system/cache.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/words.h"

namespace quorate::sim::program {

namespace {

namespace fs = std::filesystem;

// Shells, terminals, gdb and `meson test` change these by themselves.
// clang-format off
constexpr std::string_view kUnsteadyVariables[] = {
    "_", "SHLVL", "PWD", "OLDPWD", "LINES", "COLUMNS", "PS1", "WINDOWID", "TMUX_PANE", "GPG_TTY",
    "SSH_TTY", "SSH_CLIENT", "SSH_CONNECTION", "SSH_AUTH_SOCK", "XDG_SESSION_ID", "TERM_SESSION_ID",
    "GNOME_TERMINAL_SCREEN", "QUORATE_DEBUG_TURN", "MALLOC_PERTURB_", "MESON_TEST_ITERATION"};
constexpr std::string_view kPublicVariables[] = {
    "PATH", "HOME", "TMPDIR", "LD_LIBRARY_PATH", "PYTHONPATH", "CLASSPATH", "NODE_PATH",
    "CARGO_MANIFEST_DIR", "LANG", "LC_ALL", "LC_CTYPE", "TZ"};
// clang-format on

// `go test` builds in a folder with a random name.
void adopt_from_go_test(Invocation& test) {
  test.keep_program(fs::path(test.words.front()).filename());
  test.has_moved = test.is_of_build_tool = true;
  test.variables.erase("GOCOVERDIR");
  std::string& path = test.variables["PATH"];  // to which it has added GOROOT/bin
  std::error_code none;
  if (fs::exists(path.substr(0, path.find(':')) + "/../pkg/tool", none))
    path.erase(0, path.find(':') + 1);
}

std::vector<FoundValue> values_in_files_of(const Invocation& test) {
  std::vector<FoundValue> all;
  for (const std::string& place : {test.folder, test.declared ? test.declared->project : ""})
    if (!place.empty()) std::ranges::copy(values_around(place), std::back_inserter(all));
  return all;
}

}  // namespace

bool is_unsteady_variable(std::string_view name) {
  return std::ranges::contains(kUnsteadyVariables, name);
}

std::string contents_of(const fs::path& file) {
  return (std::ostringstream() << std::ifstream(file).rdbuf()).str();
}

Invocation Invocation::here(Arguments words) {
  Invocation given{std::move(words), fs::current_path()};
  std::error_code none;
  for (char** one = environ; *one != nullptr; ++one) {
    const std::string both = *one, name = both.substr(0, both.find('=')),
                      value = both.substr(both.find('=') + 1);
    if (name == "PWD") given.has_moved = !fs::equivalent(value, given.folder, none);
    if (!is_unsteady_variable(name)) given.variables[name] = value;
  }
  given.is_of_build_tool = given.variables.contains("CARGO_MANIFEST_DIR");
  const fs::path build_folder = fs::path(given.words.front()).parent_path().parent_path();
  if (build_folder.filename().string().starts_with("go-build")) adopt_from_go_test(given);
  return given;
}

// Only the latest one of each folder and name is kept.
void Invocation::keep_program(const std::string& name) try {
  const fs::path built = words.front();
  const fs::path kept = fs::absolute(cache_folder()) /
                        reports::hex16(reports::fingerprint_of(folder)).substr(8) / name;
  if (contents_of(kept) != contents_of(built)) {
    const std::string draft = kept.string() + '.' + std::to_string(::getpid());
    fs::create_directories(kept.parent_path());
    fs::copy_file(built, draft, fs::copy_options::overwrite_existing);
    fs::rename(draft, kept);
  }
  words.front() = kept;
} catch (const fs::filesystem_error& error) {
  throw BadInput(std::string("can't keep the test program; QUORATE_CACHE says where: ") +
                 error.what());
}

// With another last letter no program knows the name, and it keeps its place among the others.
std::vector<std::string> Invocation::hide_variables(const std::vector<std::string>& also) {
  std::vector<std::string> kept;
  for (auto& [name, value] : std::exchange(variables, {})) {
    if (std::ranges::count(kPublicVariables, name) + std::ranges::count(also, name) > 0) {
      variables[kept.emplace_back(name)] = value;
    } else if (!name.empty()) {
      const std::string other = name.substr(0, name.size() - 1) + (name.ends_with('x') ? 'y' : 'x');
      variables.emplace(other, std::string(value.size(), 'x'));
    }
  }
  return kept;
}

std::string Invocation::fingerprint() const {
  std::string all;
  for (const auto& [name, value] : variables) all += name + '=' + value + '\0';
  return reports::hex16(mix(reports::fingerprint_of(all))).substr(0, 4);
}

void Invocation::add_secrets(Secrets& to) const {
  for (const auto& [name, value] : packed_secrets) {
    if (name.starts_with('$'))
      to.add_variable(name.substr(1), value);
    else
      to.add(name, value);
  }
  for (const auto& [name, value] : variables)
    if (!starts_with_any(name, {"CARGO_PKG_", "CARGO_CRATE_"})) to.add_variable(name, value);
  for (const FoundValue& found : values_in_files_of(*this))
    add_dotenv_value(found.name, found.value, {}, to);
  add_typed_passwords(words, to);
}

Secrets Invocation::passwords() const {
  Secrets all;
  for (const auto& [name, value] : variables)
    if (has_password(name, value)) all.add_found(name, value);
  for (const FoundValue& found : values_in_files_of(*this))
    if (has_password(found.name, found.value)) all.add_found(found.name, found.value);
  add_typed_passwords(words, all);
  return all;
}

std::string Invocation::without_values(std::string_view text) const {
  if (text.empty()) return {};
  Secrets secrets;
  add_secrets(secrets);
  return secrets.hidden_in(text);
}

}  // namespace quorate::sim::program
