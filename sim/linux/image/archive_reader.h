// Streams of bytes, and the tar archives in them, by libarchive. Nothing here writes a file.
#pragma once

#include <archive_entry.h>

#include <filesystem>
#include <functional>
#include <memory>
#include <stdexcept>
#include <string>

struct archive;

namespace quorate::sim::program {

struct DamagedArchive : std::runtime_error {
  using runtime_error::runtime_error;
};

// Each call gives the next bytes, which are good until the next call. Empty: the end.
using Chunks = std::function<std::string_view()>;

// It undoes gzip, zstd and xz. Its functions throw DamagedArchive, or what its source throws.
class ArchiveReader {
 public:
  // With `raw` there is one entry, which has all bytes.
  enum class Format : std::uint8_t { tar, raw };

  ArchiveReader(const std::filesystem::path& file, Format format);
  ArchiveReader(Chunks source, Format format);
  ArchiveReader(const ArchiveReader&) = delete;
  ArchiveReader& operator=(const ArchiveReader&) = delete;

  // Null: the end.
  archive_entry* next();
  // Of that entry, as Chunks.
  std::string_view read();
  bool is_compressed() const;

 private:
  explicit ArchiveReader(Format format);
  void check(long result);

  Chunks source_;
  std::exception_ptr error_of_source_;  // which must not pass through libarchive's frames
  std::unique_ptr<archive, int (*)(archive*)> archive_;
  std::string buffer_;
};

// In hexadecimal digits.
std::string sha256_of(std::string_view bytes);

// Passes a stream on, and takes its SHA-256.
class DigestedChunks {
 public:
  explicit DigestedChunks(Chunks source);

  std::string_view operator()();
  // Reads the rest first.
  std::string sha256();

 private:
  struct State;

  Chunks source_;
  std::shared_ptr<State> state_;
};

}  // namespace quorate::sim::program
