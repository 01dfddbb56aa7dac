#include "sim/linux/image/manifest.h"

#include <algorithm>

#include "core/base/bad_input.h"
#include "sim/linux/image/container_image.h"
#include "sim/support/json/json_text.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::program {

namespace {

namespace fs = std::filesystem;
using namespace reading;

constexpr int kDeepestReference = 4;  // links in an archive, or indexes within indexes

Chunks chunks_of(std::shared_ptr<ArchiveReader> reader) {
  return [reader = std::move(reader)] { return reader->read(); };
}

Chunks chunks_of_only_entry(std::shared_ptr<ArchiveReader> reader) {
  if (reader->next() == nullptr) return [] { return std::string_view(); };
  return chunks_of(std::move(reader));
}

[[noreturn]] void complain_of_missing(const std::string& file) {
  throw BadInput("it lacks its file " + shown(file, 100));
}

std::string needed_text(const Package& package, const std::string& file) {
  std::optional<std::string> text = package.text_of(file);
  if (!text) complain_of_missing(file);
  return *text;
}

std::string blob_of(const JsonValue* descriptor) {
  std::string digest = text_member(descriptor, "digest");
  std::ranges::replace(digest, ':', '/');
  return "blobs/" + digest;
}

struct Candidate {
  const JsonValue* description;
  std::vector<std::string> tags;
};

// "postgres:17" is also found as "17", and "postgres:latest" as "postgres".
const JsonValue* chosen_image(std::vector<Candidate> all, const std::string& tag) {
  Words known;
  for (const Candidate& one : all) known.insert(known.end(), one.tags.begin(), one.tags.end());
  const std::string tags = known.empty() ? "" : " (tags: " + shown(joined(known), 300) + ')';
  if (all.empty()) throw BadInput("it has no image for linux/amd64");
  std::erase_if(all, [&](const Candidate& one) {
    return !tag.empty() && std::ranges::none_of(one.tags, [&](const std::string& own) {
      return own == tag || own.ends_with(':' + tag) || own.ends_with('/' + tag) ||
             ('/' + own).ends_with('/' + tag + ":latest");
    });
  });
  if (all.empty()) throw BadInput("it has no image " + in_quotes(tag) + tags);
  if (all.size() > 1) throw BadInput("it has several images; add :TAG to its path" + tags);
  return all.front().description;
}

// Layers and a configuration, by their files.
using ImageFiles = std::pair<std::vector<std::string>, std::string>;

ImageFiles files_of_docker(const JsonValue& list, const std::string& tag) {
  std::vector<Candidate> all;
  for (const JsonValue& one : elements_of(&list))
    all.push_back({&one, texts_in(member_of(&one, "RepoTags"))});
  const JsonValue& image = *chosen_image(all, tag);
  return {texts_in(member_of(&image, "Layers")), text_member(&image, "Config")};
}

// `listing` is an index, which may name further indexes, or the manifest of an image.
ImageFiles files_of_oci(const Package& package, const JsonValue& listing, const std::string& tag,
                        int depth = 0) {
  if (const JsonValue* const configuration = member_of(&listing, "config")) {
    ImageFiles files{{}, blob_of(configuration)};
    for (const JsonValue& layer : elements_of(member_of(&listing, "layers")))
      files.first.push_back(blob_of(&layer));
    return files;
  }
  if (depth == kDeepestReference) throw BadInput("its indexes lead to no image");
  std::vector<Candidate> all;
  for (const JsonValue& one : elements_of(member_of(&listing, "manifests"))) {
    const JsonValue* const platform = member_of(&one, "platform");
    const std::string variant = text_member(platform, "variant");
    if (platform != nullptr &&
        (text_member(platform, "os") + '/' + text_member(platform, "architecture") !=
             "linux/amd64" ||
         (!variant.empty() && variant != "v1")))
      continue;
    all.push_back({&one, {}});
    for (const char* const key : {"io.containerd.image.name", "org.opencontainers.image.ref.name"})
      if (const std::string name = text_member(member_of(&one, "annotations"), key); !name.empty())
        all.back().tags.push_back(name);
  }
  const std::string file = blob_of(chosen_image(all, tag));
  return files_of_oci(package, parse_json(needed_text(package, file), file), "", depth + 1);
}

// With containerd's store, manifest.json has only the engine's own platform, and index.json all.
ImageFiles files_of_image(const Package& package, const std::string& tag) {
  const auto list = package.text_of("manifest.json"), index = package.text_of("index.json");
  if (!list && !index)
    throw BadInput(
        "it has neither manifest.json nor index.json, as `docker save` and OCI layouts do. If it "
        "is of `docker export`, unpack it and name the folder");
  if (!list) return files_of_oci(package, parse_json(*index, "index.json"), tag);
  const ImageFiles own = files_of_docker(parse_json(*list, "manifest.json"), tag);
  const JsonValue configuration = parse_json(needed_text(package, own.second), own.second);
  if (!index || text_member(&configuration, "architecture") == "amd64") return own;
  try {
    return files_of_oci(package, parse_json(*index, "index.json"), tag);
  } catch (const BadInput&) {  // the index also lists platforms that were never pulled
    return own;
  }
}

}  // namespace

Chunks Package::find(const fs::path& file, int links) const {
  const fs::path wanted = file.lexically_normal();
  if (wanted.empty() || wanted.is_absolute() || *wanted.begin() == ".." ||
      links > kDeepestReference)
    return {};
  if (fs::is_directory(path_)) {
    if (!fs::is_regular_file(path_ / wanted)) return {};
    return chunks_of_only_entry(
        std::make_shared<ArchiveReader>(path_ / wanted, ArchiveReader::Format::raw));
  }
  const auto reader = std::make_shared<ArchiveReader>(path_, ArchiveReader::Format::tar);
  while (archive_entry* const entry = reader->next()) {
    const char* const name = ::archive_entry_pathname(entry);
    if (name == nullptr || fs::path(name).lexically_normal() != wanted) continue;
    // docker stores a layer that is there twice as a link.
    if (const char* const target = ::archive_entry_symlink(entry))
      return find(wanted.parent_path() / target, links + 1);
    if (const char* const target = ::archive_entry_hardlink(entry)) return find(target, links + 1);
    return chunks_of_only_entry(
        std::make_shared<ArchiveReader>(chunks_of(reader), ArchiveReader::Format::raw));
  }
  return {};
}

Chunks Package::open(const std::string& file) const {
  Chunks chunks = find(file);
  if (!chunks) complain_of_missing(file);
  return chunks;
}

std::optional<std::string> Package::text_of(const std::string& file) const {
  const Chunks chunks = find(file);
  if (!chunks) return {};
  std::string text;
  // The parser refuses one that is too long.
  for (std::string_view chunk; text.size() <= kLargestText && !(chunk = chunks()).empty();)
    text += chunk;
  return text;
}

Manifest manifest_in(const Package& package, const std::string& tag) {
  const ImageFiles files = files_of_image(package, tag);
  Manifest manifest{needed_text(package, files.second), {}};
  const JsonValue configuration = parse_json(manifest.configuration, files.second);
  const std::vector<std::string> digests =
      texts_in(member_of(member_of(&configuration, "rootfs"), "diff_ids"));
  if (digests.size() != files.first.size())
    throw BadInput("its manifest and its configuration list different numbers of layers");
  for (std::size_t nth = 0; nth < digests.size(); ++nth)
    manifest.layers.push_back({files.first[nth], digests[nth].substr(digests[nth].find(':') + 1)});
  return manifest;
}

}  // namespace quorate::sim::program
