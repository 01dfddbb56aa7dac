#include "sim/program/system/placeholders.h"

#include <algorithm>
#include <cctype>

#include "sim/linux/interface/machine_paths.h"
#include "sim/program/system/role_reader.h"
#include "sim/support/json/scenario_error.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program {

namespace {

std::string mark_of(std::string_view name) { return kLateMark + ('{' + std::string(name) + '}'); }

std::string in_braces(std::string_view name) {
  return reading::in_quotes('{' + std::string(name) + '}');
}

// The placeholder that `name` is, or is a misspelling of. Empty: none.
std::string_view placeholder_like(std::string_view name) {
  const reading::Words all{"id", "data", "here", "address", "addresses", "each", "subject"};
  name = name.substr(0, name.find_first_of(":("));
  const std::string_view near = reading::nearest(name, all);
  return name.size() + 1 >= near.size() && name.size() > 1 && name[0] != '"' ? near : "";
}

// Whether a backslash before that name is dropped. Users' scripts may have variables
// that resemble the later placeholders, so these must be spelled exactly.
bool can_be_escaped(std::string_view name) {
  return !placeholder_like(name).empty() || name == "shared" ||
         starts_with_any(name, {"folder_of:", "others:", "others("});
}

}  // namespace

std::string without_placeholders(std::string text) {
  for (std::size_t open = 0; (open = text.find('{', open)) != text.npos; ++open) {
    const std::size_t close = text.find_first_of("{}", open + 1);
    if (close != text.npos && text[close] == '}' &&
        can_be_escaped(std::string_view(text).substr(open + 1, close - open - 1)))
      text.insert(open + 1, "\\");
  }
  return text;
}

std::string Placeholders::filled(std::string_view text, int id, const reading::Place& at) {
  std::string result;
  for (std::size_t open = 0; (open = text.find('{')) != text.npos;) {
    result += text.substr(0, open);
    text.remove_prefix(open + 1);
    std::size_t end = 0;
    for (int depth = 1; end < text.size() && depth > 0; ++end)
      depth += text[end] == '{' ? 1 : text[end] == '}' ? -1 : 0;
    const bool is_closed = text.substr(0, end).ends_with('}');
    const std::string_view name = is_closed ? text.substr(0, end - 1) : "";
    std::optional<std::string> value;
    if (name.starts_with('\\') &&
        (can_be_escaped(name.substr(1)) || system_.choices.contains(name.substr(1)) ||
         std::ranges::contains(late, name.substr(1))))
      value = '{' + std::string(name.substr(1)) + '}';
    else if (name.starts_with("secret:") &&
             system_.secrets.contains(name.substr(7, name.ends_with(kSpreadMark)
                                                         ? name.size() - 7 - kSpreadMark.size()
                                                         : name.npos)))
      value = mark_of(name);
    else if (!result.ends_with('$'))
      value = value_of(name, id, at);
    result += value.value_or("{");
    if (value) text.remove_prefix(end);
  }
  return result += text;
}

std::string Placeholders::completed(std::string text) const {
  for (const auto& [name, value] : system_.secrets)
    for (const std::string& form : {name, name + std::string(kSpreadMark)})
      text = filled_late(std::move(text), "secret:" + form, value);
  return filled_late(std::move(text), "here", container == nullptr ? folder_ : kHereFolder);
}

std::vector<std::string> Placeholders::completed_words(const std::vector<std::string>& words,
                                                       const reading::Place& at) const {
  std::vector<std::string> all;
  for (const std::string& word : words) {
    const std::string text = completed(word);
    if (word.rfind(kLateMark) != 0 || !word.ends_with(std::string(kSpreadMark) + '}'))
      all.push_back(text);
    else if (text.find_first_not_of(" \t\n") != text.npos)
      try {
        std::ranges::copy(split_command(text, at, /*is_request=*/true), std::back_inserter(all));
      } catch (const ScenarioError&) {  // its message has the value
        at.complain("a quote is not closed in the value of " + word.substr(1));
      }
  }
  if (all.empty()) at.complain("the command is empty");
  return all;
}

std::optional<std::string> Placeholders::value_of(std::string_view name, int id,
                                                  const reading::Place& at) {
  const Role& own = role_of(system_.roles, NodeId(id));
  if (name == "here" || std::ranges::contains(late, name)) return mark_of(name);
  if (system_.choices.contains(name)) return system_.chosen.at(*used_choices.emplace(name).first);
  if (name == "id") return std::to_string(own.number_of(NodeId(id)));
  if (name == "server" && servers.contains(id)) return servers.at(id);
  if (name == "data") return container == nullptr ? std::string(kDataFolder) : container->folder;
  if (name == "shared" && has_shared_folder) {
    has_used_shared_folder = true;
    return std::string(kSharedFolder);
  }
  if (name.starts_with("folder_of:")) {
    if (container != nullptr)
      at.complain(in_braces(name) + " is a folder of the host, but this machine has an image");
    return programs.insert(program_called(std::string(name.substr(10)), at)).first->parent_path();
  }
  if (name == "address") return address_named(std::to_string(own.number_of(NodeId(id))), own, at);
  if (subject != 0 && name == "subject") return value_of("id", subject, at);
  if (subject != 0 && name == "address:subject") return value_of("address", subject, at);
  if (name.starts_with("address:")) return address_named(name.substr(8), own, at);
  if (std::optional<std::string> list = list_of(name, id, at)) return list;
  if (name.starts_with("secret:") && !system_.secrets.empty())
    near_misses.insert(in_braces(name) + " is not in `secrets`, and stays as it is");
  warn_of_near_miss(name);
  return {};
}

std::string Placeholders::machines_like(std::string_view name) const {
  const std::string small = ascii_lower(name);
  return nodes_called(small, system_.roles) != 0 ? small : "";
}

// An unknown name may be a variable of a script, so it only gets a warning.
void Placeholders::warn_of_near_miss(std::string_view name) {
  std::string meant(placeholder_like(name));
  if (meant == name.substr(0, name.find_first_of(":("))) meant.clear();
  // The role first, as in {db:address} and {db.address}.
  if (const std::size_t gap = name.find_first_of(":."); gap != name.npos) {
    const std::string whose = machines_like(name.substr(0, gap));
    const std::string_view what = placeholder_like(name.substr(gap + 1));
    if (!whose.empty() && (what.starts_with("address") || what == "each"))
      meant = std::string(what) + ':' + whose + (what == "each" ? ":TEXT" : "");
  }
  if (!meant.empty())
    near_misses.insert(in_braces(name) + " is no placeholder, and stays as it is; did you mean " +
                       in_braces(meant) + '?');
}

// A number within the own role, a machine, or a role of one machine.
std::string Placeholders::address_named(std::string_view whose, const Role& own,
                                        const reading::Place& at) {
  NodeSet nodes = nodes_called(own.name + '-' + std::string(whose), {&own, 1});
  has_used_own_role = has_used_own_role || nodes != 0;
  if (nodes == 0) nodes = nodes_called(whose, system_.roles);
  if (count_of(nodes) == 1) return to_text(address_of(first_of(nodes).value()));
  const std::string name(whose), problem = in_braces("address:" + name) + ": ";
  if (nodes != 0)
    at.complain(problem + "this role has several machines; write {address:" + name +
                "-1} or {addresses:" + name + '}');
  if (!system_.has_roles)
    at.complain(problem + "the nodes are 1 to " + std::to_string(count_of(own.nodes)));
  std::string all;
  for (Party node = 1; node <= system_.nodes.size(); ++node)
    all += (node > 1 ? ", " : "") + system_.name_of(node);
  at.complain(problem + "there is no such machine (machines: " + all + ')');
}

// addresses(SEPARATOR):ROLE and each(SEPARATOR):ROLE:TEXT, where separator and role are optional.
// `others` is like `each`, without the node `id`.
std::optional<std::string> Placeholders::list_of(std::string_view name, int id,
                                                 const reading::Place& at) {
  const Role& own = role_of(system_.roles, NodeId(id));
  const std::string_view kind = name.substr(0, name.find_first_of(":("));
  std::string_view rest = name.substr(kind.size()), separator = ",";
  if (const std::size_t end = rest.find(')', 2); rest.starts_with('(') && end != rest.npos) {
    separator = rest.substr(1, end - 1);
    rest.remove_prefix(end + 1);
    // A script may call a function of that name.
    if (std::isalnum(static_cast<unsigned char>(separator[0])) != 0) return {};
  }
  const Role* role = nullptr;
  if (kind == "addresses" && (rest.empty() || (rest[0] == ':' && system_.has_roles))) {
    if (!rest.empty()) role = &role_called(rest.substr(1), system_.roles, at);
    rest = ":{address}";
  } else if ((kind != "each" && kind != "others") || !rest.starts_with(':')) {
    return {};
  } else if (const std::size_t end = rest.find(':', 1); system_.has_roles && end != rest.npos) {
    // The scheme of a URL is no role.
    if (is_role_name(rest.substr(1, end - 1)) && !rest.substr(end).starts_with("://")) {
      role = &role_called(rest.substr(1, end - 1), system_.roles, at);
      rest.remove_prefix(end);
    }
  }
  if (role == nullptr && kind == "each" && system_.has_roles) {
    const std::string_view first = rest.substr(1, rest.find(':', 1) - 1);
    const std::string meant = machines_like(first);
    if (std::ranges::contains(system_.roles, meant, &Role::name) &&
        !rest.substr(1 + first.size()).starts_with("://"))
      near_misses.insert(in_braces(name) + " names no role, so " + reading::in_quotes(first) +
                         " is a part of its text; did you mean " +
                         in_braces("each:" + meant + ":TEXT") + '?');
  }
  const bool uses_own = has_used_own_role || role == nullptr;
  if (role == nullptr) role = &own;
  const reading::Words outer = late;
  std::erase(late, "id");
  std::string all;
  NodeSet nodes = lists_spares ? role->nodes : role->founders;
  if (kind == "others") nodes &= ~bit(NodeId(id));
  for (const NodeId node : EachOf{nodes})
    all.append(node == first_of(nodes) ? "" : separator) +=
        filled(rest.substr(1), static_cast<int>(node.value()), at);
  late = outer;
  has_used_own_role = uses_own;
  return all;
}

std::string filled_late(std::string text, std::string_view name, std::string_view value) {
  const std::string mark = mark_of(name);
  for (std::size_t at = 0; (at = text.find(mark, at)) != text.npos; at += value.size())
    text.replace(at, mark.size(), value);
  return text;
}

SystemCommand filled_late(SystemCommand command, std::string_view name, std::string_view value) {
  for (auto* const texts : {&command.words, &command.environment})
    for (std::string& text : *texts) {
      if (name == "id" && text.contains(mark_of(name))) command.is_unique = true;
      text = filled_late(text, name, value);
    }
  return command;
}

}  // namespace quorate::sim::program
