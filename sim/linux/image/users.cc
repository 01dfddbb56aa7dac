#include "sim/linux/image/users.h"

#include <sstream>

#include "core/base/bad_input.h"
#include "core/base/parse_number.h"
#include "sim/linux/host/host_files.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::program {

namespace {

// A line of either file: the name, a password, the id, and then a user's group or a group's
// members.
struct Account {
  std::string name;
  std::uint32_t id = 0;
  std::string fourth, home;
};

std::vector<Account> accounts_in(const std::string& file) {
  std::vector<Account> all;
  std::istringstream lines(host::contents_of(file));
  for (std::string line; std::getline(lines, line);) {
    std::istringstream in(line);
    std::string fields[6];
    for (std::string& field : fields) std::getline(in, field, ':');
    if (const auto id = parse_number<std::uint32_t>(fields[2]))
      all.push_back({fields[0], *id, fields[3], fields[5]});
  }
  return all;
}

// A number needs no line.
Account account_called(const std::string& wanted, const std::vector<Account>& all,
                       const std::string& file) {
  const std::optional<std::uint32_t> id = parse_number<std::uint32_t>(wanted);
  for (const Account& one : all)
    if (id ? one.id == *id : one.name == wanted) return one;
  if (!id) throw BadInput("the image's " + file + " has no " + reading::in_quotes(wanted));
  return {{}, *id, {}, {}};
}

}  // namespace

ImageUser user_of(const ContainerImage& image, const std::string& wanted) {
  const std::size_t colon = wanted.find(':');
  const std::string name = wanted.substr(0, colon);
  const Account own = account_called(name.empty() || name == "root" ? "0" : name,
                                     accounts_in(image.real_path("/etc/passwd")), "/etc/passwd");
  const std::vector<Account> groups = accounts_in(image.real_path("/etc/group"));
  ImageUser user{{own.id, parse_number<std::uint32_t>(own.fourth).value_or(0)}, {}};
  if (!own.home.empty()) user.home = own.home;
  if (colon != wanted.npos) {
    user.ids.group = account_called(wanted.substr(colon + 1), groups, "/etc/group").id;
    return user;
  }
  for (const Account& group : groups)
    if (!own.name.empty() && (',' + group.fourth + ',').contains(',' + own.name + ','))
      user.further_groups.push_back(group.id);
  return user;
}

}  // namespace quorate::sim::program
