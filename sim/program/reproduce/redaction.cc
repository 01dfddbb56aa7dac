#include "sim/program/reproduce/redaction.h"

#include "sim/linux/host/host_files.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program {

namespace {

constexpr std::size_t kShortestRedacted = 4;  // a shorter value is all over a report by chance

bool is_in_secrets_folder(const std::string& path) {
  return (path + '/').starts_with("/run/secrets/");
}

bool is_quote_or_blank(char one) {
  return std::string_view(" \t\r\n'\"\\").find(one) != std::string_view::npos;
}

// Returns the length of `secret` at the beginning of `text`, or 0 if it is not there. Quotes and
// blanks are skipped; `secret` must have none.
std::size_t length_of_secret(std::string_view text, std::string_view secret) {
  std::size_t matched = 0, at = 0;
  for (; at < text.size() && matched < secret.size(); ++at)
    if (text[at] == secret[matched])
      ++matched;
    else if (matched == 0 || !is_quote_or_blank(text[at]))
      break;
  const bool has_ended = matched == secret.size() || text.substr(at).starts_with("...");
  return has_ended && matched >= kShortestRedacted ? at : 0;
}

}  // namespace

Redaction::Redaction(const System& system)
    : secrets_(system.secrets.begin(), system.secrets.end()) {
  for (const System::Node& node : system.nodes) {
    for (const auto& [path, text] : node.files)
      if (is_in_secrets_folder(path)) secrets_.emplace(without_folder(path), Secret{path, text});
    if (!node.container) continue;
    for (const auto& [path, mount] : node.container->mounts)
      if (is_in_secrets_folder(path) && mount.kind == Mount::Kind::host)
        add_file(without_folder(path), mount.source);
  }
}

void Redaction::add_file(const std::string& name, const std::string& file) {
  if (host::is_file(file))
    secrets_.emplace(name, Secret{host::resolved(file), host::contents_of(file)});
  else if (host::resolved(file) == file)  // links to folders may form a circle
    for (const std::string& inner : host::names_in(file)) add_file(inner, file + '/' + inner);
}

bool Redaction::hides_file(const std::string& path) const {
  return std::ranges::any_of(secrets_, [&](const auto& one) { return one.second.file == path; });
}

std::string Redaction::of_variable(const std::string& variable) const {
  const std::size_t at = variable.find('=') + 1;
  for (const auto& [name, secret] : secrets_)
    if (variable.substr(at) == secret.value)
      return variable.substr(0, at) + "{secret:" + name + '}';
  return variable;
}

std::string Redaction::of_text(const std::string& text) const {
  TextsByName names_by_line;
  for (const auto& [name, secret] : secrets_)
    for (std::string& line : split_lines(secret.value)) {
      std::erase_if(line, is_quote_or_blank);
      names_by_line.emplace(line, name);
    }
  std::string result;
  for (std::string_view rest = text; !rest.empty();) {
    std::size_t longest = 1;
    std::string shown(1, rest.front());
    for (const auto& [line, name] : names_by_line)
      if (const std::size_t length = length_of_secret(rest, line); length > longest) {
        longest = length;
        shown = "{secret:" + name + '}';
      }
    result += shown;
    rest.remove_prefix(longest);
  }
  return result;
}

std::set<std::string> Redaction::names() const {
  std::set<std::string> all;
  for (const auto& [name, secret] : secrets_) all.insert(name);
  return all;
}

}  // namespace quorate::sim::program
