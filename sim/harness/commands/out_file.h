// An output file of a command, which is written completely or not at all.
//
// The constructor checks that the file can be written, so that a command does not fail after an
// hour of work. The text goes to a temporary file in the same folder, which is then renamed, so a
// full disk or an interruption leaves the old file intact.
#pragma once

#include <sstream>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/bad_input.h"

namespace quorate::cli {

class OutFile {
 public:
  // `path` may be "-" for standard output. It must not be among `others`, the other files that the
  // command reads or writes. `option`, such as "--junit", is for messages. Throws BadInput.
  OutFile(const std::string& option, const std::string& path,
          const std::vector<std::string>& others = {});

  // If this is true, the command's own report has to go elsewhere.
  bool is_standard_output() const { return path_ == "-"; }
  // Returns whether the file is a pipe or a device, whose contents can't be replaced later.
  bool is_stream() const;

  std::ostream& text() { return text_; }
  // Writes text() to the file, and clears it. On failure, prints an error and returns false.
  bool close();

 private:
  std::string option_;
  std::string path_;
  std::ostringstream text_;
};

// Removes an earlier command's output at `path`, but only if it is a regular file with `mark` near
// its beginning. So a mistyped option destroys no other file. Throws BadInput.
void remove_old_file(const std::string& option, const std::string& path, std::string_view mark);

// For --picture. Throws BadInput if the extension implies another format, as no viewer would open
// the file.
void check_is_svg(const std::string& path);

// Writes a file at once, in the same way as OutFile. On failure, prints an error and returns false.
bool write_file(const std::string& option, const std::string& path, const std::string& text);

// Creates the folder if it is missing. Throws BadInput unless it is writable.
void make_folder(const std::string& option, const std::string& path);

}  // namespace quorate::cli
