// The table in which a Go program describes its functions, .gopclntab, in its formats since Go
// 1.18. Even a stripped program has it. Before Go 1.26, a PIE has it among its relocated data.
#pragma once

#include <optional>

#include "sim/linux/kernel/functions.h"

namespace quorate::sim::program {

struct GoCall {
  std::string function;
  std::string place;  // "/src/raft/log.go:12"
};

struct GoFrame {
  std::vector<GoCall> inlined;  // the innermost first
  GoCall call;                  // the compiled function, which contains the inlined calls
  std::uint64_t bytes = 0;      // the size of the stack frame at this address
};

// Throws CallFails.
inline bool is_go_program(const InstalledFile& file) {
  return file.section(".go.buildinfo").sh_size > 0;
}

// All addresses are link-time addresses. Each function throws CallFails.
class GoTable {
 public:
  // The table is empty if the file has no table of a known format.
  explicit GoTable(const InstalledFile& file);

  std::size_t size() const {
    return header_.code == 0 || words_.empty() ? 0 : (words_.size() - 1) / 2;
  }
  FunctionRange range(std::size_t nth) const {
    return {header_.code + words_[2 * nth], words_[2 * nth + 2] - words_[2 * nth]};
  }
  std::vector<FunctionRange> ranges_if(const std::function<bool(std::string_view)>& named) const;
  std::optional<GoFrame> frame_at(std::uint64_t address) const;

 private:
  struct Header {
    std::uint64_t magic, functions, files, code, names, units, file_names, values, table;
  };
  // The beginning of a runtime._func. `stack_bytes`, `file` and `line` are offsets of pc-value
  // tables, which value() decodes.
  struct Function {
    std::uint32_t entry, name, arguments, defer, stack_bytes, file, line, more_lists, unit;
  };
  struct InlineTree {
    std::uint32_t list;    // the pc-value table for the index of the innermost inlined call, or -1
    std::uint64_t offset;  // the file offset of the array of inlined calls
  };
  struct Format;

  static Elf64_Shdr find_in(const InstalledFile& file);
  template <class Item>
  Item item(std::uint64_t offset_in_file) const;
  const Format& format() const;
  std::uint64_t value(std::uint32_t list, std::uint64_t offset) const;
  GoCall call(const Function& function, std::uint32_t name, std::uint64_t offset) const;
  std::optional<std::uint64_t> function_data() const;
  std::optional<InlineTree> inline_tree(std::uint64_t function_at) const;

  const InstalledFile& file_;
  Elf64_Shdr section_;
  Header header_{};
  mutable std::optional<std::optional<std::uint64_t>> function_data_;  // caches function_data()
  std::vector<std::uint32_t> words_;  // for each function: its offsets in the code and in the table
};

}  // namespace quorate::sim::program
