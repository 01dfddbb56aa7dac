#include "sim/support/system/result_mark.h"

#include <sys/xattr.h>

namespace quorate::sim {

namespace {

constexpr const char* kResultAttribute = "user.quorate.result";

}  // namespace

void mark_as_result(const std::string& path) {
  ::setxattr(path.c_str(), kResultAttribute, "", 0, 0);
}

void unmark_as_result(const std::string& path) { ::removexattr(path.c_str(), kResultAttribute); }

bool is_marked_as_result(const std::string& path) {
  return ::lgetxattr(path.c_str(), kResultAttribute, nullptr, 0) >= 0;
}

}  // namespace quorate::sim
