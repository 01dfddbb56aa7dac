// The calls on a process's user, groups and capabilities.
#include <fcntl.h>
#include <linux/capability.h>

#include "sim/linux/calls/table.h"

namespace quorate::sim::program {

namespace {

using Ids = Credentials::Ids;
using Which = Ids Credentials::*;
constexpr Which kOfUser = &Credentials::user, kOfGroup = &Credentials::group;
constexpr std::uint32_t kSameId = -1;
constexpr std::uint32_t kCapabilitiesOfContainer = 0xa80425fb;  // docker's default

template <Which kWhich, std::uint32_t Ids::*kId>
long get_id(Call& call) {
  call.is_idle = true;
  return call.process.credentials.*kWhich.*kId;
}

template <Which kWhich>
long get_ids(Call& call, Address real, Address effective, Address saved) {
  const Ids& ids = call.process.credentials.*kWhich;
  call.put(real, ids.real);
  call.put(effective, ids.effective);
  return call.put(saved, ids.saved);
}

template <Which kWhich>
long set_ids(Call& call, std::uint32_t real, std::uint32_t effective, std::uint32_t saved) {
  Credentials& own = call.process.credentials;
  const Ids old = own.*kWhich;
  const auto changed = [&](std::uint32_t from, std::uint32_t to) {
    require(to == kSameId || own.is_privileged || old.has(to), EPERM);
    return to == kSameId ? from : to;
  };
  own.*kWhich = {changed(old.real, real), changed(old.effective, effective),
                 changed(old.saved, saved)};
  own.is_privileged = own.user.effective == 0 || (own.is_privileged && own.keeps_privilege);
  return 0;
}

template <Which kWhich>
long set_real_and_effective(Call& call, std::uint32_t real, std::uint32_t effective) {
  const Ids& old = call.process.credentials.*kWhich;
  const bool saves = real != kSameId || (effective != kSameId && effective != old.real);
  return set_ids<kWhich>(call, real, effective,
                         !saves                 ? kSameId
                         : effective == kSameId ? old.effective
                                                : effective);
}

template <Which kWhich>
long set_id(Call& call, std::uint32_t id) {
  const std::uint32_t others = call.process.credentials.is_privileged ? id : kSameId;
  return set_ids<kWhich>(call, others, id, others);
}

long sys_getgroups(Call& call, int room, Address to) {
  const std::vector<std::uint32_t>& all = call.process.credentials.further_groups;
  require(room == 0 || room >= std::ssize(all), EINVAL);
  for (std::size_t nth = 0; room > 0 && nth < all.size(); ++nth)
    call.put(to + nth * sizeof all[nth], all[nth]);
  return std::ssize(all);
}

long sys_setgroups(Call& call, int count, Address from) {
  constexpr int kMostGroups = 65536;
  require(call.process.credentials.is_privileged, EPERM);
  require(count >= 0 && count <= kMostGroups, EINVAL);
  call.process.credentials.further_groups =
      count == 0 ? std::vector<std::uint32_t>() : call.get<std::uint32_t>(from, count);
  return 0;
}

// Libraries ask with an unknown version in order to learn the kernel's.
long sys_capget(Call& call, Address header, Address to) {
  const auto version = call.get<std::uint32_t>(header);
  const std::uint32_t own = call.process.credentials.is_privileged ? kCapabilitiesOfContainer : 0;
  const __user_cap_data_struct low{own, own, 0};
  if (version == _LINUX_CAPABILITY_VERSION_1) return call.offer(to, low);
  if (version == _LINUX_CAPABILITY_VERSION_2 || version == _LINUX_CAPABILITY_VERSION_3)
    return call.offer(to, std::array{low, __user_cap_data_struct{}});
  call.put<std::uint32_t>(header, _LINUX_CAPABILITY_VERSION_3);
  return to == 0 ? 0 : -EINVAL;
}

long sys_capset(Call& call, Address /*header*/, Address from) {
  const auto wanted = call.get<__user_cap_data_struct>(from);
  const bool wants_none = (wanted.effective | wanted.permitted | wanted.inheritable) == 0;
  return wants_none || call.process.credentials.is_privileged ? 0 : -EPERM;
}

long sys_chroot(Call& call, Path path) {
  const FileRef root = call.find_existing(AT_FDCWD, path, 0);
  require(S_ISDIR(mode_of(call.disk, root)), ENOTDIR);
  require(call.process.credentials.is_privileged, EPERM);
  call.process.root = call.for_change(root);  // a later copy would be another file
  return 0;
}

}  // namespace

CallRows user_calls() {
  return {row<get_id<kOfUser, &Ids::real>>(SYS_getuid),
          row<get_id<kOfUser, &Ids::effective>>(SYS_geteuid),
          row<get_id<kOfGroup, &Ids::real>>(SYS_getgid),
          row<get_id<kOfGroup, &Ids::effective>>(SYS_getegid),
          row<get_ids<kOfUser>>(SYS_getresuid),
          row<get_ids<kOfGroup>>(SYS_getresgid),
          row<set_id<kOfUser>>(SYS_setuid),
          row<set_id<kOfGroup>>(SYS_setgid),
          row<set_real_and_effective<kOfUser>>(SYS_setreuid),
          row<set_real_and_effective<kOfGroup>>(SYS_setregid),
          row<set_ids<kOfUser>>(SYS_setresuid),
          row<set_ids<kOfGroup>>(SYS_setresgid),
          row<sys_getgroups>(SYS_getgroups),
          row<sys_setgroups>(SYS_setgroups),
          row<sys_chroot>(SYS_chroot),
          row<sys_capget>(SYS_capget),
          row<sys_capset>(SYS_capset)};
}

}  // namespace quorate::sim::program
