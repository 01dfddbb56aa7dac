#include "sim/linux/image/archive_reader.h"

#include <archive.h>
#include <nettle/sha2.h>
#include <nettle/version.h>

#include <array>
#include <utility>

#include "sim/support/text/hex.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::program {

namespace {

constexpr std::size_t kChunkBytes = 256 << 10;

}  // namespace

ArchiveReader::ArchiveReader(Format format)
    : archive_(::archive_read_new(), ::archive_read_free), buffer_(kChunkBytes, '\0') {
  for (const auto support : {::archive_read_support_filter_gzip, ::archive_read_support_filter_zstd,
                             ::archive_read_support_filter_xz, ::archive_read_support_format_empty,
                             format == Format::tar ? ::archive_read_support_format_tar
                                                   : ::archive_read_support_format_raw})
    support(archive_.get());
}

ArchiveReader::ArchiveReader(const std::filesystem::path& file, Format format)
    : ArchiveReader(format) {
  check(::archive_read_open_filename(archive_.get(), file.c_str(), kChunkBytes));
}

ArchiveReader::ArchiveReader(Chunks source, Format format) : ArchiveReader(format) {
  source_ = std::move(source);
  const auto read = [](archive* /*of*/, void* own, const void** bytes) -> la_ssize_t {
    auto& reader = *static_cast<ArchiveReader*>(own);
    try {
      const std::string_view chunk = reader.source_();
      *bytes = chunk.data();
      return std::ssize(chunk);
    } catch (...) {
      reader.error_of_source_ = std::current_exception();
      return ARCHIVE_FATAL;
    }
  };
  check(::archive_read_open(archive_.get(), this, nullptr, read, nullptr));
}

// It warns of a name that the locale can't show, and then gives its bytes.
void ArchiveReader::check(long result) {
  if (error_of_source_) std::rethrow_exception(error_of_source_);
  if (result >= ARCHIVE_OK || result == ARCHIVE_WARN) return;
  const char* const words = ::archive_error_string(archive_.get());
  throw DamagedArchive(reading::shown(words == nullptr ? "it can't be read" : words, 200));
}

archive_entry* ArchiveReader::next() {
  archive_entry* entry = nullptr;
  const int result = ::archive_read_next_header(archive_.get(), &entry);
  check(result);
  return result == ARCHIVE_EOF ? nullptr : entry;
}

std::string_view ArchiveReader::read() {
  const la_ssize_t size = ::archive_read_data(archive_.get(), buffer_.data(), buffer_.size());
  check(size < 0 ? ARCHIVE_FATAL : ARCHIVE_OK);
  return {buffer_.data(), static_cast<std::size_t>(size)};
}

bool ArchiveReader::is_compressed() const {
  return ::archive_filter_code(archive_.get(), 0) != ARCHIVE_FILTER_NONE;
}

struct DigestedChunks::State {
  sha256_ctx context;
};

DigestedChunks::DigestedChunks(Chunks source)
    : source_(std::move(source)), state_(std::make_shared<State>()) {
  ::sha256_init(&state_->context);
}

std::string_view DigestedChunks::operator()() {
  const std::string_view chunk = source_();
  if (!chunk.empty())
    ::sha256_update(&state_->context, chunk.size(),
                    reinterpret_cast<const std::uint8_t*>(chunk.data()));
  return chunk;
}

std::string DigestedChunks::sha256() {
  while (!(*this)().empty()) {
  }
  std::array<std::uint8_t, SHA256_DIGEST_SIZE> digest{};
#if NETTLE_VERSION_MAJOR >= 4
  ::sha256_digest(&state_->context, digest.data());
#else
  ::sha256_digest(&state_->context, digest.size(), digest.data());
#endif
  std::string text;
  for (const std::uint8_t byte : digest) text += reports::in_hex(byte, 2);
  return text;
}

std::string sha256_of(std::string_view bytes) {
  return DigestedChunks([&bytes] { return std::exchange(bytes, {}); }).sha256();
}

}  // namespace quorate::sim::program
