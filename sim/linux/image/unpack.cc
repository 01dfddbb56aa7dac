#include "sim/linux/image/unpack.h"

#include <sys/stat.h>

#include <cstring>
#include <fstream>
#include <iostream>

#include "core/base/bad_input.h"
#include "sim/linux/image/image_cache.h"
#include "sim/linux/image/layer_tree.h"
#include "sim/linux/image/manifest.h"
#include "sim/support/json/json_text.h"
#include "sim/support/json/text_file.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::program {

namespace {

namespace fs = std::filesystem;

void write_in_cache(const fs::path& file, const std::string& bytes) {
  if (!(std::ofstream(file, std::ios::binary) << bytes << std::flush))
    throw BadInput("can't write " + file.string() + ": " + std::strerror(errno));
}

void add_to_cache(const Package& package, const Manifest& manifest, const fs::path& entry,
                  const std::string& what) {
  const CacheLock lock(entry);
  if (use_cache_entry(entry)) return;
  std::cerr << "quorate: unpacking " << what << " into " << entry.string() << '\n';
  LayerTree tree(lock.scratch / "contents");
  for (const Manifest::Layer& layer : manifest.layers) {
    try {
      tree.apply(package.open(layer.file), layer.digest);
    } catch (const DamagedArchive& damage) {
      throw BadInput("its layer " + reading::shown(layer.file, 100) +
                     " is corrupted: " + damage.what());
    }
  }
  std::string text;
  for (const auto& [path, one] : tree.write_to(lock.scratch / kRootInCache))
    text += std::to_string(one.owner.user) + ' ' + std::to_string(one.owner.group) + ' ' +
            std::to_string(one.permissions) + path + '\0';
  fs::remove_all(lock.scratch / "contents");
  write_in_cache(lock.scratch / kAttributesInCache, text);
  write_in_cache(lock.scratch / kConfigurationInCache, manifest.configuration);
  lock.sync_disk();
  use_cache_entry(lock.scratch);
  fs::rename(lock.scratch, entry);
  trim_image_cache();
}

ContainerImage image_in_cache(const fs::path& entry) {
  ContainerImage image;
  image.root = fs::canonical(entry / kRootInCache);
  const std::string file = entry / kConfigurationInCache;
  image.configure(reading::parse_json(reading::read_text_file(file), file));
  std::ifstream in(entry / kAttributesInCache, std::ios::binary);
  ContainerImage::Attributes one;
  for (std::string path;
       std::getline(in >> one.owner.user >> one.owner.group >> one.permissions, path, '\0');)
    image.attributes[path] = one;
  return image;
}

// Each member of an archive is looked for from its beginning, which is quick only without
// compression. So a compressed archive is inflated into the folder `scratch` first.
fs::path without_compression(const fs::path& packed, const fs::path& scratch) {
  constexpr std::uint64_t kMostBytes = 4 * kMostImageBytes;  // it may have several images
  if (!fs::is_regular_file(packed)) return packed;
  if (ArchiveReader tar(packed, ArchiveReader::Format::tar);
      tar.next() == nullptr || !tar.is_compressed())
    return packed;
  fs::create_directory(scratch);
  const fs::path plain = scratch / "plain.tar";
  std::ofstream out(plain, std::ios::binary);
  ArchiveReader reader(packed, ArchiveReader::Format::raw);
  reader.next();
  std::uint64_t bytes = 0;
  for (std::string_view chunk; out && !(chunk = reader.read()).empty(); out << chunk)
    if (bytes += chunk.size(); bytes > kMostBytes)
      throw BadInput("it has more than " + std::to_string(kMostBytes >> 30) +
                     " GiB, which is the limit");
  if (!out.flush()) throw BadInput("can't write " + plain.string() + ": " + std::strerror(errno));
  return plain;
}

fs::path entry_for(const fs::path& packed, const std::string& tag, const std::string& what,
                   const fs::path& scratch) try {
  const Package package(without_compression(packed, scratch));
  const Manifest manifest = manifest_in(package, tag);
  ContainerImage().configure(reading::parse_json(manifest.configuration, "its configuration"));
  const fs::path entry = image_cache() / sha256_of(manifest.configuration);
  if (!use_cache_entry(entry)) add_to_cache(package, manifest, entry, what);
  return entry;
} catch (const DamagedArchive& damage) {
  throw BadInput(std::string("it is not an archive, or a corrupted one: ") + damage.what());
}

// `source` differs whenever the image does. To find the digest may take as long as to unpack, so
// each source has a link to its entry.
ContainerImage image_from(const std::string& source,
                          const std::function<fs::path(const fs::path& scratch)>& make_entry) {
  const fs::path link = image_cache() / ("source-" + sha256_of(source));
  if (use_cache_entry(link)) return image_in_cache(link);
  const CacheLock lock(link);
  if (!use_cache_entry(link)) {
    const fs::path entry = make_entry(lock.scratch);
    fs::remove(link);
    fs::create_symlink(entry.filename(), link);
  }
  return image_in_cache(link);
}

}  // namespace

ContainerImage unpack(const fs::path& packed, const std::string& tag, const std::string& what) {
  struct stat status {};
  if (::stat(packed.c_str(), &status) != 0 || !S_ISREG(status.st_mode))
    return image_in_cache(entry_for(packed, tag, what, {}));
  std::string source = fs::canonical(packed).string() + ':' + tag;
  for (const long number : {status.st_size, status.st_ctim.tv_sec, status.st_ctim.tv_nsec})
    source += ' ' + std::to_string(number);
  return image_from(source,
                    [&](const fs::path& scratch) { return entry_for(packed, tag, what, scratch); });
}

ContainerImage unpack_saved(const std::string& id,
                            const std::function<void(const fs::path&)>& save) {
  return image_from(id, [&](const fs::path& scratch) {
    fs::create_directory(scratch);
    save(scratch / "image.tar");
    return entry_for(scratch / "image.tar", "", "an image", scratch);
  });
}

}  // namespace quorate::sim::program
