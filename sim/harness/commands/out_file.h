// An output file of a command, which is written completely or not at all.
//
// It replaces only an empty file or one of its own kind, and never an input of the command. So a
// mistyped option destroys nothing. The text goes to a temporary file in the same folder, which is
// then renamed, so a full disk or an interrupt leaves no partial file.
#pragma once

#include <sstream>
#include <string>
#include <vector>

#include "core/base/bad_input.h"
#include "sim/harness/commands/output_kinds.h"

namespace quorate::cli {

// Returns whether the file is standard output, so that the command's own report has to go
// elsewhere. That is so for "-", and for the regular file to which standard output is redirected.
bool takes_standard_output(const std::string& path);

// Throws BadInput unless the file can and may be written. `path` may be "-". It must not be among
// `others`, the other files that the command reads or writes.
void check_output(const OutputKind& kind, const std::string& path,
                  const std::vector<std::string>& others = {});

class OutFile {
 public:
  // Calls check_output(), so that a command does not fail after an hour of work.
  OutFile(const OutputKind& kind, std::string path, const std::vector<std::string>& others = {});

  bool is_standard_output() const { return takes_standard_output(path_); }
  // Returns whether the file is a pipe or a device, whose contents can't be replaced later.
  bool is_stream() const;

  std::ostream& text() { return text_; }
  // Writes text() to the file, and clears it. On failure, prints an error and returns false.
  bool close();

 private:
  OutputKind kind_;
  std::string path_;
  std::ostringstream text_;
};

// For outputs whose names are known only after the work. Both print an error and return false if
// another kind of file is in the way; write_output() also if the write fails.
bool may_replace(const OutputKind& kind, const std::string& path);
bool write_output(const OutputKind& kind, const std::string& path, const std::string& text);

// Removes an earlier command's output of this kind at `path`, unless it is among `inputs`. Throws
// BadInput.
void remove_old_output(const OutputKind& kind, const std::string& path,
                       const std::vector<std::string>& inputs = {});

// For --picture. Throws BadInput if the extension implies another format, as no viewer would open
// the file.
void check_is_svg(const std::string& path);

// Writes a file completely or not at all. On failure, prints an error and returns false.
// REQUIRES: the name is free, or the caller knows the file as its own.
bool write_file(const std::string& option, const std::string& path, const std::string& text);

// Creates the folder if it is missing. Throws BadInput unless it is writable.
void make_folder(const std::string& option, const std::string& path);

}  // namespace quorate::cli
