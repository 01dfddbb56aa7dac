#include "sim/program/reproduce/pack.h"

#include "core/base/bad_input.h"
#include "sim/harness/saved/failure_file.h"
#include "sim/linux/image/archive_writer.h"
#include "sim/linux/image/open_image.h"
#include "sim/linux/image/unpack.h"
#include "sim/linux/interface/system_command.h"
#include "sim/support/json/json_mapping.h"
#include "sim/support/json/json_text.h"
#include "sim/support/json/text_file.h"
#include "sim/support/text/utf8.h"

namespace quorate::sim::program {

namespace {

using host::SeenFiles;
using reading::JsonList, reading::JsonObject, reading::JsonValue;

constexpr std::uint64_t kPackFormat = 1;
constexpr std::size_t kLargestIndex = std::size_t{256} << 20;
constexpr const char *kIndexInLayer = "pack.json", *kHostInLayer = "host";

struct PackedFile {
  std::string path;
  SeenFiles::File file;
};

struct PackedImage {
  struct Owned {
    std::string path;
    ContainerImage::Attributes attributes;
  };

  std::string source;  // as for opened_images()
  ContainerImage image;
  std::vector<Owned> owned = {};
};

// The contents of pack.json.
struct PackIndex {
  std::uint64_t format = kPackFormat;
  std::string subject, search_path;
  std::vector<PackedImage> images;
  std::vector<PackedFile> files;
  std::string home_folder = {};
  std::vector<std::string> variables = {};  // NAME=VALUE
};

void map_packed_file(const JsonMapping& json, PackedFile& packed) {
  using enum SeenFiles::Contents;
  host::Status& status = packed.file.status;
  bool is_read = packed.file.contents == read, is_refused = packed.file.contents == unreadable;
  json["path"].text(packed.path);
  json["mode"].count(status.mode);
  json["size"].count(status.size);
  json["modified"].integer(status.modified.tv_sec);
  if (json.has("target", !status.target.empty())) json["target"].text(status.target);
  if (json.has("read", is_read)) json["read"].flag(is_read);
  if (json.has("unreadable", is_refused)) json["unreadable"].flag(is_refused);
  packed.file.contents = is_read ? read : is_refused ? unreadable : unread;
  json.require(
      (packed.path + '/').starts_with('/') && (packed.path + '/').find("/../") == std::string::npos,
      "the path must be absolute, and without dots");
}

void map_owned_file(const JsonMapping& json, PackedImage::Owned& owned) {
  json["path"].text(owned.path);
  json["user"].count(owned.attributes.owner.user);
  json["group"].count(owned.attributes.owner.group);
  json["permissions"].count(owned.attributes.permissions);
}

void map_packed_image(const JsonMapping& json, PackedImage& packed) {
  ContainerImage& image = packed.image;
  json["source"].text(packed.source);
  json["name"].text(image.name);
  json["root"].text(image.root);
  json["entrypoint"].texts(image.entrypoint);
  json["cmd"].texts(image.cmd);
  json["health_check"].texts(image.health_check);
  json["environment"].texts(image.environment);
  json["volumes"].texts(image.volumes);
  json["working_folder"].text(image.working_folder);
  json["user"].text(image.user);
  json["stop_signal"].count(image.stop_signal, 1, SIGSYS);
  json["attributes"].list(packed.owned, map_owned_file);
}

void map_pack_index(const JsonMapping& json, PackIndex& index) {
  json["format"].count(index.format);
  json.require(index.format == kPackFormat, "a later release of quorate has written this pack");
  json["subject"].nested_json(index.subject, "the subject");
  json["search_path"].text(index.search_path);
  if (json.has("home", !index.home_folder.empty())) json["home"].text(index.home_folder);
  if (json.has("variables", !index.variables.empty())) json["variables"].texts(index.variables);
  json["images"].list(index.images, map_packed_image);
  json["files"].list(index.files, map_packed_file);
}

PackIndex index_of(const JsonValue& subject, const SeenFiles& seen) {
  PackIndex index{kPackFormat,      reading::json_line(subject),   seen.search_path, {}, {},
                  seen.home_folder, environment_of(seen.variables)};
  for (const auto& [path, file] : seen.files) index.files.push_back({path, file});
  for (const auto& [source, image] : opened_images()) {
    if (!image) continue;
    PackedImage& packed = index.images.emplace_back(PackedImage{source, *image});
    for (const auto& [path, attributes] : image->attributes)
      if (seen.files.contains(image->root + path)) packed.owned.push_back({path, attributes});
  }
  return index;
}

}  // namespace

void write_pack(const std::string& file, const std::string& failure, const JsonValue& subject,
                const SeenFiles& seen) {
  std::vector<ArchiveMember> layer{
      {kIndexInLayer, reading::json_text(mapped_json(index_of(subject, seen), map_pack_index))}};
  for (const auto& [path, one] : seen.files) {
    if (one.contents != SeenFiles::Contents::read) continue;
    if (reports::printable(path) != path)
      throw BadInput("--pack: the run reads " + reports::printable(path) +
                     ", whose name is not plain text in UTF-8; rename it");
    layer.push_back({kHostInLayer + path, {}, path});
  }
  write_image(file, {kFailureInPack, failure}, layer);
}

JsonValue open_pack(const std::string& file) {
  std::string root;
  try {
    root = unpack(file, "", "a pack, which runs its maker's programs without a sandbox,").root;
  } catch (const std::runtime_error& problem) {
    throw BadInput(file + ": " + problem.what());
  }
  const JsonValue whole = reading::parse_json(
      reading::read_text_file(root + '/' + kIndexInLayer, kLargestIndex), file, kLargestIndex);
  PackIndex index;
  map_pack_index(JsonMapping(whole, reading::Place(file)), index);
  SeenFiles seen{{}, index.search_path, index.home_folder};
  for (const std::string& both : index.variables)
    seen.variables[both.substr(0, both.find('='))] = both.substr(both.find('=') + 1);
  for (PackedFile& one : index.files) seen.files[one.path] = std::move(one.file);
  host::replace_by(std::move(seen), root + '/' + kHostInLayer);
  for (PackedImage& packed : index.images) {
    for (const auto& [path, attributes] : packed.owned) packed.image.attributes[path] = attributes;
    opened_images()[packed.source] = std::make_shared<ContainerImage>(std::move(packed.image));
  }
  return reading::parse_json(index.subject, file);
}

}  // namespace quorate::sim::program
