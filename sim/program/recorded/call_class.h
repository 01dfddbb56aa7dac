// A system call in terms that are the same in a simulated run and in a real one.
#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "sim/harness/world/pipe.h"

namespace quorate::sim::program {

struct CallClass {
  enum class Object : std::uint8_t { none, file, node, client };

  long number = 0;
  Object object = Object::none;  // what the call changes, syncs or sends to
  std::string pattern = {};      // for a file: its path_pattern()

  bool is_on_file() const { return object == Object::file; }
  bool is_sync() const;
  bool is_write() const;  // to a file
  friend bool operator==(const CallClass&, const CallClass&) = default;
};

// A thread in a call. For a bad address or descriptor, each function returns an empty value.
class Caller {
 public:
  virtual ~Caller() = default;

  virtual std::uint64_t argument(std::size_t nth) const = 0;
  virtual std::string text_at(std::uint64_t address) const = 0;
  virtual std::string path_of(int descriptor) const = 0;
  // Returns the machine at the other end, if `descriptor` is a connected socket.
  virtual Party peer_of(int descriptor) const = 0;
};

// Returns the numbers of the system calls whose CallClass::object can be other than `none`.
std::set<long> calls_with_objects();

// Returns the file that a call opens or may change: its path argument, or the path of its
// descriptor. Returns an empty string if there is none.
std::string file_of_call(long number, const Caller& caller);

CallClass classify(long number, const Caller& caller);

// Returns `path` relative to /data, with a * for each word that may be a counter or random, as in
// "wal/*-*.log".
std::string path_pattern(std::string_view path);

}  // namespace quorate::sim::program
