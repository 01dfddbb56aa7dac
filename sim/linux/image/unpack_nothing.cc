// What takes the place of unpack.cc and archive_writer.cc in a build without libarchive.
#include "core/base/config/config.h"

#if !QUORATE_HAS_LIBARCHIVE

#include "core/base/bad_input.h"
#include "sim/linux/image/archive_writer.h"
#include "sim/linux/image/unpack.h"

namespace quorate::sim::program {

ContainerImage unpack(const std::filesystem::path& /*packed*/, const std::string& /*tag*/,
                      const std::string& /*what*/) {
  throw BadInput(
      "this build of quorate can't read layers. Build it where libarchive-dev and nettle-dev are "
      "installed, or unpack the output of `docker export` and name that folder");
}

ContainerImage unpack_saved(const std::string& /*id*/,
                            const std::function<void(const std::filesystem::path&)>& /*save*/) {
  return unpack({}, {});
}

void require_image_writer() {
  throw BadInput(
      "this build of quorate can't write packs. Build it where libarchive-dev and nettle-dev are "
      "installed, and not statically");
}

void write_image(const std::string& /*file*/, const ArchiveMember& /*first*/,
                 const std::vector<ArchiveMember>& /*layer*/) {
  require_image_writer();
}

}  // namespace quorate::sim::program

#endif
