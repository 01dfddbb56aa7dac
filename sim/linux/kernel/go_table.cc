#include "sim/linux/kernel/go_table.h"

#include <array>

#include <bit>
#include "sim/linux/kernel/errors.h"
#include "sim/linux/kernel/file_parts.h"

namespace quorate::sim::program {

namespace {

// The first word of a table: the number of its format, the least size of an instruction, and the
// size of a pointer.
bool begins_table(std::uint64_t word) { return (word | 1) == 0x0801'0000'ffff'fff1; }

// Returns the words of `part` as they are if the program is loaded at its link-time addresses. In a
// PIE, lld leaves pointers at 0, and has their values only in the relocations.
std::vector<std::uint64_t> relocated_words(const InstalledFile& file, const Elf64_Shdr& part) {
  auto words = items_of<std::uint64_t>(file, part);
  if (words.empty()) return words;
  for (const Elf64_Rela& one : items_of<Elf64_Rela>(file, file.section(".rela.dyn")))
    if (const std::uint64_t nth = (one.r_offset - part.sh_addr) / sizeof(std::uint64_t);
        ELF64_R_TYPE(one.r_info) == R_X86_64_RELATIVE && nth < words.size())
      words[nth] = one.r_addend;
  return words;
}

Elf64_Shdr part_of(Elf64_Shdr section, std::uint64_t offset, std::uint64_t size) {
  section.sh_addr += offset;
  section.sh_offset += offset;
  section.sh_size = size;
  return section;
}

}  // namespace

// What has changed in the runtime's structures with Go 1.20. Offsets are in bytes.
struct GoTable::Format {
  std::uint64_t function_bytes;  // of _func, whose last byte counts its items of data
  std::uint64_t call_bytes;      // of inlinedCall
  std::uint64_t name_in_call;    // the offset of the call in its caller follows it
  std::uint64_t data_in_module;  // moduledata.gofunc, in a program without `epclntab`
};

const GoTable::Format& GoTable::format() const {
  static constexpr Format kGo118{40, 20, 12, 304}, kGo120{44, 16, 4, 320};
  return (header_.magic & 1) == 0 ? kGo118 : kGo120;
}

// An external linker, as for cgo, merges the table of a PIE into a larger section.
Elf64_Shdr GoTable::find_in(const InstalledFile& file) {
  for (const char* const name : {".gopclntab", ".data.rel.ro.gopclntab"})
    if (const Elf64_Shdr own = file.section(name); own.sh_size > 0) return own;
  if (!is_go_program(file)) return {};
  const Elf64_Shdr merged = file.section(".data.rel.ro");
  const auto words = items_of<std::uint64_t>(file, merged);
  const std::uint64_t offset = 8 * (std::ranges::find_if(words, begins_table) - words.begin());
  return part_of(merged, offset, merged.sh_size - offset);
}

GoTable::GoTable(const InstalledFile& file) : file_(file), section_(find_in(file)) {
  const auto headers = file.items<Header>(section_.sh_offset, 1);
  if (section_.sh_size < sizeof(Header) || headers.empty() || !begins_table(headers[0].magic))
    return;
  header_ = headers[0];
  words_ = file.items<std::uint32_t>(section_.sh_offset + header_.table, 2 * header_.functions + 1);
  // A header need not say where the code is. Without C in the program, it is all of .text.
  const Elf64_Shdr text = file.section(".text");
  if (!words_.empty() && words_.back() == text.sh_size) header_.code = text.sh_addr;
  if (header_.code != 0) return;
  constexpr std::uint64_t kTextInModule = 176;  // runtime.moduledata has a section since Go 1.26
  const Elf64_Shdr module = file.section(".go.module");
  const auto code = relocated_words(file, module.sh_size > kTextInModule
                                              ? part_of(module, kTextInModule, 8)
                                              : part_of(section_, offsetof(Header, code), 8));
  if (!code.empty()) header_.code = code[0];
}

std::vector<FunctionRange> GoTable::ranges_if(
    const std::function<bool(std::string_view)>& named) const {
  std::vector<FunctionRange> found;
  const auto names =
      file_.items<char>(section_.sh_offset + header_.names, header_.units - header_.names);
  const auto table = file_.items<std::uint32_t>(section_.sh_offset + header_.table,
                                                size() == 0 ? 0 : words_[2 * size() - 1] / 4 + 2);
  for (std::size_t nth = 0; nth < size(); ++nth)
    if (const std::size_t name = words_[2 * nth + 1] / 4 + 1;
        name < table.size() && named(text_in(names, table[name])))
      found.push_back(range(nth));
  return found;
}

template <class Item>
Item GoTable::item(std::uint64_t offset_in_file) const {
  const std::vector<Item> items = file_.items<Item>(offset_in_file, 1);
  require(!items.empty(), EINVAL);
  return items[0];
}

// A list has pairs of varints: a change of the value, and for how many bytes of code it holds.
std::uint64_t GoTable::value(std::uint32_t list, std::uint64_t offset) const {
  constexpr std::size_t kLongestList = 1 << 16;
  const auto bytes =
      file_.items<std::uint8_t>(section_.sh_offset + header_.values + list, kLongestList);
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

GoCall GoTable::call(const Function& function, std::uint32_t name, std::uint64_t offset) const {
  const std::uint64_t start = section_.sh_offset;
  const auto path = item<std::uint32_t>(start + header_.units +
                                        4 * (function.unit + value(function.file, offset)));
  return {text_at(file_, start + header_.names + name),
          text_at(file_, start + header_.file_names + path) + ':' +
              std::to_string(value(function.line, offset))};
}

// Where in the file the functions' items of data begin. Only runtime.moduledata says so, and a
// stripped program has no symbol for that. But it begins with two known addresses. Since Go 1.26
// the items end the table, and their address precedes that of the table's end, `epclntab`.
std::optional<std::uint64_t> GoTable::function_data() const {
  const std::array beginning{section_.sh_addr, section_.sh_addr + header_.names};
  for (const char* const name : {".go.module", ".noptrdata"}) {
    const auto words = relocated_words(file_, file_.section(name));
    const std::span module(
        std::search(words.begin(), words.end(), beginning.begin(), beginning.end()), words.end());
    if (module.size_bytes() <= format().data_in_module) continue;
    const auto before_end = std::ranges::adjacent_find(module, [this](auto one, auto next) {
      return one - section_.sh_addr < section_.sh_size &&
             next - section_.sh_addr == section_.sh_size;
    });
    const std::uint64_t address = before_end != module.end()
                                      ? *before_end
                                      : module[format().data_in_module / sizeof(std::uint64_t)];
    for (const Elf64_Phdr& segment : file_.segments())
      if (segment.p_type == PT_LOAD && address - segment.p_vaddr < segment.p_filesz)
        return segment.p_offset + (address - segment.p_vaddr);
  }
  return {};
}

// A function is followed by the offsets of its further lists, and then of its items of data.
std::optional<GoTable::InlineTree> GoTable::inline_tree(std::uint64_t function_at) const {
  constexpr std::uint64_t kTreeList = 2, kTreeData = 3;  // PCDATA_InlTreeIndex, FUNCDATA_InlTree
  const std::uint64_t lists = function_at + format().function_bytes;
  const std::uint64_t list_count = item<Function>(function_at).more_lists;
  if (list_count <= kTreeList || item<std::uint8_t>(lists - 1) <= kTreeData) return {};
  const auto list = item<std::uint32_t>(lists + 4 * kTreeList);
  const auto calls = item<std::uint32_t>(lists + 4 * (list_count + kTreeData));
  if (list == 0 || calls == UINT32_MAX) return {};
  if (!function_data_) function_data_.emplace(function_data());
  const std::optional<std::uint64_t>& data = *function_data_;
  return data ? std::optional(InlineTree{list, *data + calls}) : std::nullopt;
}

std::optional<GoFrame> GoTable::frame_at(std::uint64_t address) const {
  std::size_t nth = 0;  // the functions are sorted by address
  for (std::size_t stride = std::bit_floor(size()); stride > 0; stride /= 2)
    if (nth + stride < size() && range(nth + stride).at <= address) nth += stride;
  if (size() == 0 || address - range(nth).at >= range(nth).size) return {};
  const std::uint64_t function_at = section_.sh_offset + header_.table + words_[2 * nth + 1];
  const auto function = item<Function>(function_at);
  std::uint64_t offset = address - range(nth).at;
  GoFrame frame{{}, {}, value(function.stack_bytes, offset)};
  const std::optional<InlineTree> tree = inline_tree(function_at);
  // A caller has a lower index than its callee. Where that is not so, the tree was misread, and
  // the function keeps the place that has been reached.
  for (std::uint64_t callee = UINT64_MAX; tree;) {
    const std::uint64_t index = value(tree->list, offset);
    if (index >= callee) break;
    const auto [name, in_caller] = item<std::array<std::uint32_t, 2>>(
        tree->offset + index * format().call_bytes + format().name_in_call);
    if (name >= header_.units - header_.names || in_caller >= range(nth).size) break;
    frame.inlined.push_back(call(function, name, offset));
    offset = in_caller;
    callee = index;
  }
  frame.call = call(function, function.name, offset);
  return frame;
}

}  // namespace quorate::sim::program
