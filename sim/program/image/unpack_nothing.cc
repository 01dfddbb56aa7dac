// What takes the place of unpack.cc in a build without libarchive.
#ifndef QUORATE_HAS_LIBARCHIVE

#include "core/base/bad_input.h"
#include "sim/program/image/unpack.h"

namespace quorate::sim::program {

ContainerImage unpack(const std::filesystem::path& /*packed*/, const std::string& /*tag*/) {
  throw BadInput(
      "this build of quorate can't read layers. Build it where libarchive-dev is installed, or "
      "unpack the output of `docker export` and name that folder");
}

ContainerImage unpack_saved(const std::string& /*id*/,
                            const std::function<void(const std::filesystem::path&)>& /*save*/) {
  return unpack({}, {});
}

}  // namespace quorate::sim::program

#endif
