// A map of strings, shared by a process and all that it forks. A key keeps its first value.
//
// It has no locks, so any of those processes may be killed at any time.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace quorate::sim::program {

class SharedMemo {
 public:
  static constexpr std::size_t kBytes = 512 << 20;  // only the used part takes memory

  SharedMemo();
  SharedMemo(const SharedMemo&) = delete;
  SharedMemo& operator=(const SharedMemo&) = delete;
  ~SharedMemo();

  // Returns the value of `key`, and calls `make` for it if the key is new. The result lives as long
  // as the memo. Throws CannotRun if the memo is full.
  std::string_view get(std::string_view key, const std::function<std::string()>& make);
  std::vector<std::string_view> keys() const;
  std::size_t bytes_used() const;

 private:
  struct Table;
  Table* table_;
};

}  // namespace quorate::sim::program
