#include "sim/program/kernel/functions.h"

namespace quorate::sim::program {

namespace {

template <class Item>
std::vector<Item> items_of(const InstalledFile& file, const Elf64_Shdr& section) {
  return file.items<Item>(section.sh_offset, section.sh_size / sizeof(Item));
}

// An entry begins with its size, a 0 unless it is of a function, and the offset and size of that.
void add_unwound(const InstalledFile& file, std::vector<FunctionRange>& to) {
  const Elf64_Shdr frames = file.section(".eh_frame");
  const auto words = items_of<std::uint32_t>(file, frames);
  for (std::size_t i = 0; i + 3 < words.size() && words[i] % 4 == 0; i += 1 + words[i] / 4)
    if (words[i] != 0 && words[i + 1] != 0)
      to.push_back(
          {frames.sh_addr + 4 * (i + 2) + static_cast<std::int32_t>(words[i + 2]), words[i + 3]});
}

// Since Go 1.18. Even a stripped program has that table: pairs, whose first is an offset in the
// code.
void add_of_go(const InstalledFile& file, std::vector<FunctionRange>& to) {
  struct Header {
    std::uint32_t magic, sizes;
    std::uint64_t functions, files, code, other_tables[4], table;
  };
  const Elf64_Shdr section = file.section(".gopclntab");
  if (section.sh_size < sizeof(Header)) return;
  for (const Header& header : file.items<Header>(section.sh_offset, 1)) {
    const auto words =
        file.items<std::uint32_t>(section.sh_offset + header.table, 2 * header.functions + 1);
    if ((header.magic | 1) != 0xffff'fff1 || words.empty()) return;
    // A header need not say where the code is. Without C in the program, it is all of .text.
    const Elf64_Shdr text = file.section(".text");
    const std::uint64_t code = words.back() == text.sh_size ? text.sh_addr : header.code;
    for (std::size_t i = 0; code != 0 && i + 2 < words.size(); i += 2)
      to.push_back({code + words[i], words[i + 2] - words[i]});
  }
}

}  // namespace

std::vector<FunctionRange> functions_of(const InstalledFile& file) {
  std::vector<FunctionRange> all;
  add_unwound(file, all);
  add_of_go(file, all);
  for (const char* const table : {".symtab", ".dynsym"})
    for (const Elf64_Sym& symbol : items_of<Elf64_Sym>(file, file.section(table)))
      if (ELF64_ST_TYPE(symbol.st_info) == STT_FUNC && symbol.st_shndx != SHN_UNDEF)
        all.push_back({symbol.st_value, symbol.st_size});
  return all;
}

}  // namespace quorate::sim::program
