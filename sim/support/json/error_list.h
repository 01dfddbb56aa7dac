// The errors of one JSON file, for a reader that goes on after the first.
//
// An error often causes others at or below its place, so only the first one there is kept.
#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace quorate::sim::reading {

// Places are JSON pointers, as Place writes them.
class ErrorList {
 public:
  void add(const std::string& pointer, const std::string& cause);
  // Drops all later errors at or below that place.
  void silence(const std::string& pointer) { silenced_.insert(pointer); }
  // Records that the reader moved a value. Errors in it still name its original place in the file.
  void moved(const std::string& from, const std::string& to) { origins_[to] = as_written(from); }

  bool empty() const { return errors_.empty(); }
  bool is_silenced(std::string pointer) const;
  bool has_any_within(const std::string& pointer) const;

  // Returns a line "file:line: pointer: cause" for each error, in the order of the file. Several
  // errors get a heading. A missing key is reported at the line of its object.
  std::string text(const std::string& file, const std::map<std::string, std::size_t>& lines) const;

 private:
  struct Error {
    std::string pointer;  // the place in the file, before any moved()
    std::string cause;
  };

  std::string as_written(const std::string& pointer) const;

  std::vector<Error> errors_;
  std::set<std::string> silenced_;
  std::map<std::string, std::string> origins_;
};

}  // namespace quorate::sim::reading
