#include "sim/linux/image/archive_writer.h"

#include <archive.h>
#include <sys/stat.h>

#include <fstream>

#include "core/base/bad_input.h"
#include "sim/linux/image/archive_reader.h"
#include "sim/linux/image/container_image.h"
#include "sim/support/json/json_text.h"
#include "sim/support/system/cache.h"
#include "sim/support/system/deferred_interrupts.h"
#include "sim/support/system/temp_folder.h"

namespace quorate::sim::program {

namespace {

void stop_if_interrupted() {
  if (DeferredInterrupts::arrived() != 0) throw BadInput("interrupted");
}

class TarWriter {
 public:
  // GNU's format takes any name as its bytes, and has no header before a short one.
  TarWriter(const std::string& file, bool compresses)
      : file_(file), archive_(::archive_write_new(), ::archive_write_free) {
    check(::archive_write_set_format_gnutar(archive_.get()));
    if (compresses) check(::archive_write_add_filter_zstd(archive_.get()));
    check(::archive_write_open_filename(archive_.get(), file.c_str()));
    // It may have copies of private files.
    std::filesystem::permissions(file, std::filesystem::perms(S_IRUSR | S_IWUSR));
  }

  void add(const ArchiveMember& member) {
    const std::uint64_t size =
        member.source.empty() ? member.bytes.size() : std::filesystem::file_size(member.source);
    if ((bytes_ += size) > kMostImageBytes)
      throw BadInput("the files have more than " + std::to_string(kMostImageBytes >> 30) +
                     " GiB, which is the limit");
    const std::unique_ptr<archive_entry, void (*)(archive_entry*)> entry(::archive_entry_new(),
                                                                         ::archive_entry_free);
    ::archive_entry_copy_pathname(entry.get(), member.name.c_str());
    ::archive_entry_set_mode(entry.get(), S_IFREG | 0644);
    ::archive_entry_set_size(entry.get(), static_cast<la_int64_t>(size));
    check(::archive_write_header(archive_.get(), entry.get()));
    if (member.source.empty()) return put(member.bytes);
    std::ifstream in(member.source, std::ios::binary);
    std::string chunk(std::size_t{1} << 20, '\0');
    for (std::uint64_t left = size; left > 0; left -= in.gcount()) {
      if (!in.read(chunk.data(), static_cast<std::streamsize>(std::min(left, chunk.size()))))
        throw BadInput("can't read all of " + member.source);
      put(std::string_view(chunk).substr(0, in.gcount()));
    }
  }

  void close() { check(::archive_write_close(archive_.get())); }

 private:
  void put(std::string_view bytes) {
    stop_if_interrupted();
    if (::archive_write_data(archive_.get(), bytes.data(), bytes.size()) < 0) check(ARCHIVE_FATAL);
  }
  void check(int result) const {
    if (result >= ARCHIVE_OK || result == ARCHIVE_WARN) return;
    const char* const words = ::archive_error_string(archive_.get());
    throw BadInput("can't write " + file_ + ": " + (words == nullptr ? "" : words));
  }

  std::string file_;
  std::unique_ptr<archive, int (*)(archive*)> archive_;
  std::uint64_t bytes_ = 0;
};

void write_tar(const std::string& file, const std::vector<ArchiveMember>& members,
               bool compresses) {
  TarWriter writer(file, compresses);
  for (const ArchiveMember& member : members) writer.add(member);
  writer.close();
}

std::string sha256_of_layer(const std::string& file) {
  ArchiveReader reader(std::filesystem::path(file), ArchiveReader::Format::raw);
  reader.next();
  const auto read = [&reader] {
    stop_if_interrupted();
    return reader.read();
  };
  return DigestedChunks(read).sha256();
}

}  // namespace

void require_image_writer() {}

void write_image(const std::string& file, const ArchiveMember& first,
                 const std::vector<ArchiveMember>& layer) try {
  using reading::JsonList, reading::JsonObject;
  constexpr const char *kLayer = "layer.tar.zst", *kConfiguration = "configuration.json";
  const TempFolder scratch("pack", make_cache("scratch"));
  write_tar(scratch.path_of(kLayer), layer, /*compresses=*/true);
  const JsonObject layers{
      {"type", "layers"},
      {"diff_ids", JsonList{"sha256:" + sha256_of_layer(scratch.path_of(kLayer))}}};
  const JsonObject configuration{{"os", "linux"}, {"architecture", "amd64"}, {"rootfs", layers}};
  const JsonObject manifest{{"Config", kConfiguration}, {"Layers", JsonList{kLayer}}};
  write_tar(file,
            {first,
             {"manifest.json", reading::json_text(JsonList(1, manifest))},
             {kConfiguration, reading::json_text(configuration)},
             {kLayer, {}, scratch.path_of(kLayer)}},
            /*compresses=*/false);
} catch (const std::filesystem::filesystem_error& error) {
  throw BadInput(error.path1().string() + ": " + error.code().message());
}

}  // namespace quorate::sim::program
