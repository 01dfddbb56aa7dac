#include "sim/linux/kernel/functions.h"

#include <map>

#include "sim/linux/kernel/file_parts.h"
#include "sim/linux/kernel/go_table.h"
#include "sim/support/endings/go_names.h"
#include "sim/support/endings/rust_names.h"
#include "sim/support/endings/symbolizer.h"

namespace quorate::sim::program {

namespace {

// An entry begins with its size, a 0 unless it is of a function, and the offset and size of that.
void add_unwound(const InstalledFile& file, std::vector<FunctionRange>& to) {
  const Elf64_Shdr frames = file.section(".eh_frame");
  const auto words = items_of<std::uint32_t>(file, frames);
  for (std::size_t i = 0; i + 3 < words.size() && words[i] % 4 == 0; i += 1 + words[i] / 4)
    if (words[i] != 0 && words[i + 1] != 0)
      to.push_back(
          {frames.sh_addr + 4 * (i + 2) + static_cast<std::int32_t>(words[i + 2]), words[i + 3]});
}

std::string demangled(const std::string& symbol) {
  if (const std::optional<std::string> name = endings::rust_name_of(symbol)) return *name;
  std::string name = endings::demangled(symbol);
  constexpr std::string_view kAnonymous = "(anonymous namespace)::";
  for (std::size_t at = 0; (at = name.find(kAnonymous)) != name.npos;)
    name.erase(at, kAnonymous.size());
  return name.substr(0, name.find('('));
}

struct Symbol {
  std::uint64_t address = 0, size = 0;
  std::uint64_t name_at = 0;  // in the file
};

// Those of functions.
std::vector<Symbol> symbols_of(const InstalledFile& file) {
  std::vector<Symbol> all;
  for (const auto& [table, names] : {std::pair{".symtab", ".strtab"}, {".dynsym", ".dynstr"}}) {
    const std::uint64_t names_at = file.section(names).sh_offset;
    for (const Elf64_Sym& symbol : items_of<Elf64_Sym>(file, file.section(table)))
      if (ELF64_ST_TYPE(symbol.st_info) == STT_FUNC)
        all.push_back({symbol.st_value, symbol.st_size, names_at + symbol.st_name});
  }
  return all;
}

}  // namespace

std::vector<FunctionRange> functions_of(const InstalledFile& file) {
  std::vector<FunctionRange> all;
  add_unwound(file, all);
  const GoTable go(file);
  for (std::size_t nth = 0; nth < go.size(); ++nth) all.push_back(go.range(nth));
  for (const char* const table : {".symtab", ".dynsym"})
    for (const Elf64_Sym& symbol : items_of<Elf64_Sym>(file, file.section(table)))
      if (ELF64_ST_TYPE(symbol.st_info) == STT_FUNC && symbol.st_shndx != SHN_UNDEF)
        all.push_back({symbol.st_value, symbol.st_size});
  return all;
}

std::vector<FunctionRange> own_functions_of(const InstalledFile& file) {
  const GoTable go(file);
  return go.size() == 0 ? functions_of(file) : go.ranges_if(endings::is_own_go);
}

std::vector<FunctionRange> functions_named(const InstalledFile& file, std::string_view name) {
  auto found = GoTable(file).ranges_if([name](std::string_view one) { return one == name; });
  for (const auto& [table, texts] : {std::pair{".symtab", ".strtab"}, {".dynsym", ".dynstr"}}) {
    const auto names = items_of<char>(file, file.section(texts));
    for (const Elf64_Sym& symbol : items_of<Elf64_Sym>(file, file.section(table)))
      if (const std::string own = text_in(names, symbol.st_name);
          ELF64_ST_TYPE(symbol.st_info) == STT_FUNC && !own.ends_with(".cold") &&
          demangled(own) == name)
        found.push_back({symbol.st_value, symbol.st_size});
  }
  return found;
}

std::string symbol_at(const InstalledFile& file, std::uint64_t address) {
  static std::map<std::string, std::vector<Symbol>> by_file;  // Node.js has megabytes of them
  if (!by_file.contains(file.path)) by_file.emplace(file.path, symbols_of(file));
  for (const Symbol& symbol : by_file.at(file.path))
    if (address - symbol.address < symbol.size) return demangled(text_at(file, symbol.name_at));
  return {};
}

}  // namespace quorate::sim::program
