// A file that a command was asked to write: whole, or not at all.
//
// Whether it can be written is found out before the work: nobody wants to hear that after an hour.
// The text goes to a new file beside it, which takes its place at the end; so a full disk or an
// interruption leaves what was there before.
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

// For --picture. Throws BadInput if the name promises another format: no program would open it.
void check_is_svg(const std::string& path);

// Writes a file at once, in the same way as OutFile. On failure, prints an error and returns false.
bool write_file(const std::string& option, const std::string& path, const std::string& text);

// Makes the folder where there is none. Throws BadInput unless files can be written into it.
void make_folder(const std::string& option, const std::string& path);

}  // namespace quorate::cli
