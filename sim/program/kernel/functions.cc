#include "sim/program/kernel/functions.h"

#include <cxxabi.h>

#include <cstdlib>

#include "sim/program/kernel/errors.h"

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

std::string text_in(const std::vector<char>& bytes, std::size_t offset) {
  const auto begin = bytes.begin() + static_cast<std::ptrdiff_t>(std::min(offset, bytes.size()));
  return {begin, std::find(begin, bytes.end(), '\0')};
}

std::string text_at(const InstalledFile& file, std::uint64_t offset) {
  constexpr std::size_t kLongest = 1000;
  return text_in(file.items<char>(offset, kLongest), 0);
}

// Since Go 1.18. Even a stripped program has it.
class GoTable {
 public:
  explicit GoTable(const InstalledFile& file) : file_(file) {
    const Elf64_Shdr section = file.section(".gopclntab");
    const auto headers = file.items<Header>(start_ = section.sh_offset, 1);
    if (section.sh_size < sizeof(Header) || headers.empty() ||
        (headers[0].magic | 1) != 0xffff'fff1)
      return;
    header_ = headers[0];
    words_ = file.items<std::uint32_t>(start_ + header_.table, 2 * header_.functions + 1);
    // A header need not say where the code is. Without C in the program, it is all of .text.
    const Elf64_Shdr text = file.section(".text");
    if (!words_.empty() && words_.back() == text.sh_size) header_.code = text.sh_addr;
    constexpr std::size_t kTextInModule = 22;  // runtime.moduledata has a section since Go 1.26
    const auto module = items_of<std::uint64_t>(file, file.section(".go.module"));
    if (header_.code == 0 && module.size() > kTextInModule) header_.code = module[kTextInModule];
  }

  std::size_t size() const {
    return header_.code == 0 || words_.empty() ? 0 : (words_.size() - 1) / 2;
  }
  FunctionRange range(std::size_t nth) const {
    return {header_.code + words_[2 * nth], words_[2 * nth + 2] - words_[2 * nth]};
  }

  std::vector<FunctionRange> ranges_if(const std::function<bool(std::string_view)>& named) const {
    std::vector<FunctionRange> found;
    const auto names = file_.items<char>(start_ + header_.names, header_.units - header_.names);
    const auto table = file_.items<std::uint32_t>(start_ + header_.table,
                                                  size() == 0 ? 0 : words_[2 * size() - 1] / 4 + 2);
    for (std::size_t nth = 0; nth < size(); ++nth)
      if (const std::size_t name = words_[2 * nth + 1] / 4 + 1;
          name < table.size() && named(text_in(names, table[name])))
        found.push_back(range(nth));
    return found;
  }

  GoFrame frame(std::size_t nth, std::uint64_t address) const {
    struct Function {
      std::uint32_t entry, name, arguments, defer, stack_bytes, file, line, more, unit;
    };
    const auto function = item<Function>(header_.table + words_[2 * nth + 1]);
    const std::uint64_t offset = address - range(nth).at;
    const auto name =
        item<std::uint32_t>(header_.units + 4 * (function.unit + value(function.file, offset)));
    const std::string path = text_at(file_, start_ + header_.file_names + name);
    return {text_at(file_, start_ + header_.names + function.name),
            path.substr(path.rfind('/') + 1) + ':' + std::to_string(value(function.line, offset)),
            value(function.stack_bytes, offset)};
  }

 private:
  struct Header {
    std::uint32_t magic, sizes;
    std::uint64_t functions, files, code, names, units, file_names, values, table;
  };

  template <class Item>
  Item item(std::uint64_t offset) const {
    const std::vector<Item> items = file_.items<Item>(start_ + offset, 1);
    require(!items.empty(), EINVAL);
    return items[0];
  }

  // A list has pairs of varints: a change of the value, and for how many bytes of code it holds.
  std::uint64_t value(std::uint32_t list, std::uint64_t offset) const {
    constexpr std::size_t kLongestList = 1 << 16;
    const auto bytes = file_.items<std::uint8_t>(start_ + header_.values + list, kLongestList);
    auto next = bytes.begin();
    const auto varint = [&] {
      std::uint64_t number = 0;
      for (unsigned shift = 0;; shift += 7) {
        require(next != bytes.end() && shift < 64, EINVAL);
        number |= std::uint64_t{*next & 0x7fU} << shift;
        if (*next++ < 0x80) return number;
      }
    };
    std::uint64_t current = UINT64_MAX;
    for (std::uint64_t end = 0; end <= offset; end += varint()) {
      const std::uint64_t change = varint();
      current += (change & 1) != 0 ? ~(change >> 1) : change >> 1;
    }
    return current;
  }

  const InstalledFile& file_;
  std::uint64_t start_ = 0;
  Header header_{};
  std::vector<std::uint32_t> words_;  // for each function: its offsets in the code and in the table
};

std::string demangled(const std::string& symbol) {
  const std::unique_ptr<char, void (*)(void*)> plain(
      symbol.starts_with("_Z") ? abi::__cxa_demangle(symbol.c_str(), nullptr, nullptr, nullptr)
                               : nullptr,
      std::free);
  std::string name = plain ? plain.get() : symbol.substr(0, symbol.find('.'));  // "f.cold" is of f
  constexpr std::string_view kAnonymous = "(anonymous namespace)::";
  for (std::size_t at = 0; (at = name.find(kAnonymous)) != name.npos;)
    name.erase(at, kAnonymous.size());
  constexpr std::size_t kRustHash = 19;  // "::h" and 16 digits
  if (name.size() > kRustHash && name.rfind("::h") == name.size() - kRustHash)
    name.resize(name.size() - kRustHash);
  return name.substr(0, name.find('('));
}

// Not of Go's standard library, nor made by its compiler.
bool is_own_go(std::string_view function) {
  constexpr std::string_view kStandard =
      " archive bufio bytes cmp compress container context crypto database debug embed encoding "
      "errors expvar flag fmt go hash html image index internal io iter log maps math mime net os "
      "path plugin reflect regexp runtime slices sort strconv strings sync syscall testing text "
      "time type unicode unique vendor weak ";
  const std::string_view path = function.substr(0, function.find_first_of("[(:"));
  const std::size_t end = path.find(path.find('/') == path.npos ? '.' : '/');
  return end != path.npos && !path.starts_with("type.") &&
         kStandard.find(' ' + std::string(path.substr(0, end)) + ' ') == kStandard.npos;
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
  return go.size() == 0 ? functions_of(file) : go.ranges_if(is_own_go);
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
  for (const auto& [table, names] : {std::pair{".symtab", ".strtab"}, {".dynsym", ".dynstr"}})
    for (const Elf64_Sym& symbol : items_of<Elf64_Sym>(file, file.section(table)))
      if (ELF64_ST_TYPE(symbol.st_info) == STT_FUNC && address - symbol.st_value < symbol.st_size)
        return demangled(text_at(file, file.section(names).sh_offset + symbol.st_name));
  return {};
}

std::optional<GoFrame> go_frame_at(const InstalledFile& file, std::uint64_t address) {
  const GoTable go(file);
  for (std::size_t nth = 0; nth < go.size(); ++nth)
    if (address - go.range(nth).at < go.range(nth).size) return go.frame(nth, address);
  return {};
}

}  // namespace quorate::sim::program
