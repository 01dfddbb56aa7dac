// Reads byte streams and the tar archives in them, using libarchive. Nothing here writes a file.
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

// A stream. Each call returns the next bytes, which are valid until the next call, or "" at the
// end.
using Chunks = std::function<std::string_view()>;

// Reads an archive, which may be compressed with gzip, zstd or xz. The functions throw
// DamagedArchive, or whatever the source throws.
class ArchiveReader {
 public:
  // `raw` treats the whole stream as a single entry.
  enum class Format : std::uint8_t { tar, raw };

  ArchiveReader(const std::filesystem::path& file, Format format);
  ArchiveReader(Chunks source, Format format);
  ArchiveReader(const ArchiveReader&) = delete;
  ArchiveReader& operator=(const ArchiveReader&) = delete;

  // Advances to the next entry, and returns it. Returns null at the end.
  archive_entry* next();
  // Returns the next bytes of the current entry, in the manner of Chunks.
  std::string_view read();
  bool is_compressed() const;

 private:
  explicit ArchiveReader(Format format);
  void check(long result);

  Chunks source_;
  std::exception_ptr error_of_source_;  // saved, as it must not unwind through libarchive
  std::unique_ptr<archive, int (*)(archive*)> archive_;
  std::string buffer_;
};

// Returns the SHA-256 of `bytes` in hexadecimal.
std::string sha256_of(std::string_view bytes);

// Passes a stream through, and computes its SHA-256.
class DigestedChunks {
 public:
  explicit DigestedChunks(Chunks source);

  std::string_view operator()();
  // Reads the rest of the stream, and returns the SHA-256 of all of it.
  std::string sha256();

 private:
  struct State;

  Chunks source_;
  std::shared_ptr<State> state_;
};

}  // namespace quorate::sim::program
