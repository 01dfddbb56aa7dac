#include "sim/program/system/role_files.h"

#include "sim/program/system/role_reader.h"
#include "sim/program/system/shipped_roles.h"
#include "sim/program/system/system_keys.h"
#include "sim/support/json/json_text.h"
#include "sim/support/json/text_file.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::program {

namespace {

using namespace reading;

JsonObject* object_at(JsonValue& value, std::string_view key) {
  auto* const object = std::get_if<JsonObject>(&value.held);
  if (object == nullptr) return nullptr;
  const auto member = std::ranges::find(*object, key, &JsonMember::key);
  return member == object->end() ? nullptr : std::get_if<JsonObject>(&member->value.held);
}

JsonValue role_from(const std::string& name, const Place& at, const std::filesystem::path& folder) {
  Words shipped;
  for (const auto& [its_name, text] : kShippedRoles) {
    if (its_name == name) return parse_json(text, name);
    shipped.push_back(its_name);
  }
  std::error_code none;
  if (!std::filesystem::exists(folder / name, none))
    at.complain(in_quotes(name) + " is neither a file in " + folder.string() +
                " nor a role of quorate's (" + joined(shipped) + ')' + did_you_mean(name, shipped));
  JsonValue role = parse_json(read_text_file(folder / name), name);
  check_structure(role, Place(name), role_shape());
  if (find(*role.object(), "from") != nullptr)
    Place(name).key("from").complain("a role's file can't take its keys from another");
  return role;
}

void add_missing(const JsonObject& from, JsonObject& to) {
  for (const JsonMember& member : from)
    if (find(to, member.key) == nullptr) to.push_back(member);
}

// A role's `without` replaces that at the top, which its author would not expect of a file's.
void add_faults_left_out(const JsonValue* at_top, JsonObject& role) {
  const auto own = std::ranges::find(role, "without", &JsonMember::key);
  if (at_top == nullptr || own == role.end()) return;
  JsonList all = own->value.list() != nullptr ? *own->value.list() : JsonList{own->value};
  for (const JsonValue& one : at_top->list() != nullptr ? *at_top->list() : JsonList{*at_top})
    if (one.text() != nullptr && !one.text()->starts_with("client_")) all.push_back(one);
  own->value = all;
}

}  // namespace

JsonValue with_role_files(JsonValue whole, const Place& at, const std::filesystem::path& folder) {
  JsonObject* const roles = object_at(whole, "roles");
  if (roles == nullptr) return whole;
  for (auto& [name, role] : *roles) {
    auto* const own = std::get_if<JsonObject>(&role.held);
    const JsonValue* const from = own == nullptr ? nullptr : find(*own, "from");
    if (from == nullptr || from->text() == nullptr) continue;
    JsonValue base = role_from(*from->text(), at.key("roles").key(name).key("from"), folder);
    add_faults_left_out(find(*whole.object(), "without"), std::get<JsonObject>(base.held));
    for (const char* const key : {"env", "files", "mounts"})
      if (object_at(base, key) != nullptr && object_at(role, key) != nullptr)
        add_missing(*object_at(base, key), *object_at(role, key));
    std::erase_if(*own, [](const JsonMember& member) { return member.key == "from"; });
    add_missing(*base.object(), *own);
  }
  return whole;
}

}  // namespace quorate::sim::program
