#include "sim/linux/kernel/unwinder.h"

#include <algorithm>
#include <cstring>
#include <optional>
#include <utility>

#include "sim/linux/kernel/errors.h"
#include "sim/linux/kernel/functions.h"
#include "sim/linux/kernel/go_table.h"
#include "sim/linux/kernel/signals.h"

namespace quorate::sim::program {

namespace {

// By DWARF's numbers.
constexpr std::size_t kStackPointer = 7, kReturnAddress = 16;
using Columns = std::array<std::uint64_t, kReturnAddress + 1>;

Columns columns_of(const GeneralRegisters& of) {
  return {of.rax, of.rdx, of.rcx, of.rbx, of.rsi, of.rdi, of.rbp, of.rsp, of.r8,
          of.r9,  of.r10, of.r11, of.r12, of.r13, of.r14, of.r15, of.rip};
}

// Reads a program's memory. Throws CallFails.
struct Cursor {
  const Space& space;
  Address at = 0;

  template <class Number>
  Number take() {
    Number number{};
    require(space.read(at, {reinterpret_cast<char*>(&number), sizeof number}), EFAULT);
    at += sizeof number;
    return number;
  }
  std::uint64_t leb128(bool is_signed = false) {
    std::uint64_t number = 0;
    for (unsigned shift = 7; shift < 64; shift += 7) {
      const std::uint64_t byte = take<std::uint8_t>();
      number |= (byte & 0x7f) << (shift - 7);
      if (byte < 0x80) return is_signed && byte >= 0x40 ? number | UINT64_MAX << shift : number;
    }
    fail(EINVAL);
  }
  void skip_block() {
    const std::uint64_t size = leb128();
    at += size;
  }
};

// The file whose code is at an address.
struct Object {
  std::string path;
  Address moved_by = 0;
  Address frames = 0, frames_end = 0;  // .eh_frame
};

// Each run with a long hold walks some stacks, so what the files say is remembered. That saves a
// third of the time of a small test in Go.

struct Layout {
  std::vector<Elf64_Phdr> segments;
  Elf64_Shdr frames;
};

const Layout& layout_of(const InstalledFile& file) {
  static std::map<std::string, Layout> known;
  if (const auto found = known.find(file.path); found != known.end()) return found->second;
  return known[file.path] = {file.segments(), file.section(".eh_frame")};
}

std::optional<Object> object_at(const Space& space, Address at) {
  const auto region = space.region_at(at);
  if (region == space.regions().end() || region->second.path.empty() || region->second.shared != 0)
    return {};
  const std::uint64_t in_file = region->second.offset + (at - region->first);
  Object object{region->second.path};
  const InstalledFile& file = *InstalledFile::at(object.path);
  const auto& [segments, frames] = layout_of(file);
  for (const Elf64_Phdr& segment : segments)
    if (segment.p_type == PT_LOAD && in_file - segment.p_offset < segment.p_filesz)
      object.moved_by = at - (segment.p_vaddr + in_file - segment.p_offset);
  object.frames = object.moved_by + frames.sh_addr;
  object.frames_end = object.frames + frames.sh_size;
  return object;
}

// The entry for the function that has this code. Static programs have no index of them.
struct FrameEntry {
  Address code = 0, entry = 0;  // as they were linked
  std::uint32_t code_size = 0;
};

// Sorted by their code.
std::vector<FrameEntry> entries_of(const Space& space, const Object& object) {
  struct Head {
    std::uint32_t size, to_common;  // 0: it is a common entry itself
    std::int32_t to_code;
    std::uint32_t code_size;
  };
  // A large program has tens of thousands of entries, and each read is a system call.
  constexpr Address kMostAtOnce = 65'536;
  std::string bytes;
  std::vector<FrameEntry> all;
  for (Address entry = object.frames, from = entry; entry + sizeof(Head) <= object.frames_end;) {
    if (entry + sizeof(Head) > from + bytes.size()) {
      bytes.resize(std::min(kMostAtOnce, object.frames_end - entry));
      from = entry;
      require(space.read(from, bytes), EFAULT);
    }
    Head head{};
    std::memcpy(&head, &bytes[entry - from], sizeof head);
    if (const Address linked = entry - object.moved_by; head.to_common != 0 && head.code_size != 0)
      all.push_back({linked + 8 + head.to_code, linked, head.code_size});
    entry += 4 + std::uint64_t{head.size};
  }
  std::ranges::stable_sort(all, {}, &FrameEntry::code);
  return all;
}

// Keeps an index for each file. Without it, this took an eighth of a short sweep of Node.js.
Address entry_for(const Space& space, const Object& object, Address code) {
  static std::map<std::string, std::vector<FrameEntry>> by_file;
  if (!by_file.contains(object.path)) by_file.emplace(object.path, entries_of(space, object));
  const std::vector<FrameEntry>& all = by_file.at(object.path);
  const Address linked = code - object.moved_by;
  const auto next = std::ranges::upper_bound(all, linked, {}, &FrameEntry::code);
  require(next != all.begin() && linked - next[-1].code < next[-1].code_size, ENOENT);
  return next[-1].entry + object.moved_by;
}

// How to find the caller's registers at one instruction of a function.
class Row {
 public:
  Row(const Space& space, Address entry, Address code) : code_(code) {
    Cursor own{space, entry};
    const Address own_end = entry + 4 + own.take<std::uint32_t>();
    const Address common_at = entry + 4 - own.take<std::uint32_t>();
    location_ = entry + 8 + own.take<std::int32_t>();
    own.at += 4;
    own.skip_block();

    Cursor common{space, common_at};
    const Address common_end = common_at + 4 + common.take<std::uint32_t>();
    common.at += 5;
    require(common.take<char>() == 'z', EINVAL);
    while (common.take<char>() != '\0') {
    }
    code_unit_ = common.leb128();
    data_unit_ = common.leb128(true);
    common.leb128();
    common.skip_block();

    while (common.at < common_end) follow(common);
    initial_ = rules_.saved_at;
    while (own.at < own_end && location_ <= code_) follow(own);
  }

  Columns caller_of(const Space& space, Columns columns) const {
    require(rules_.base < columns.size() && rules_.saved_at[kReturnAddress] != 0, EINVAL);
    const Address frame = columns[rules_.base] + rules_.offset;
    for (std::size_t i = 0; i < columns.size(); ++i)
      if (rules_.saved_at[i] != 0)
        columns[i] = Cursor{space, frame + rules_.saved_at[i]}.take<std::uint64_t>();
    columns[kStackPointer] = frame;
    return columns;
  }

 private:
  struct Rules {
    std::uint64_t base = 0, offset = 0;  // the frame's address: a register plus that
    Columns saved_at{};                  // from there; 0: the register is not saved
  };

  void save(std::uint64_t column, std::uint64_t at) {
    if (column <= kReturnAddress) rules_.saved_at[column] = at;
  }

  // The operations that compilers use for ordinary functions. Any other ends the walk.
  void follow(Cursor& in) {
    const std::uint64_t operation = in.take<std::uint8_t>(), low = operation & 0x3f;
    switch (operation < 0x40 ? operation : operation & 0xc0) {
      case 0x00: break;                                 // DW_CFA_nop
      case 0x40: location_ += low * code_unit_; break;  // advance_loc
      case 0x02: location_ += in.take<std::uint8_t>() * code_unit_; break;
      case 0x03: location_ += in.take<std::uint16_t>() * code_unit_; break;
      case 0x04: location_ += in.take<std::uint32_t>() * code_unit_; break;
      case 0x80: save(low, in.leb128() * data_unit_); break;                   // offset
      case 0xc0: save(low, low <= kReturnAddress ? initial_[low] : 0); break;  // restore
      case 0x07: save(in.leb128(), 0); break;                                  // undefined
      case 0x0a: remembered_.push_back(rules_); break;                         // remember_state
      case 0x0b:                                                               // restore_state
        require(!remembered_.empty(), EINVAL);
        rules_ = remembered_.back();
        remembered_.pop_back();
        break;
      case 0x0c: rules_.base = in.leb128(); [[fallthrough]];  // def_cfa
      case 0x0e: rules_.offset = in.leb128(); break;          // def_cfa_offset
      case 0x0d: rules_.base = in.leb128(); break;            // def_cfa_register
      case 0x2e: in.leb128(); break;                          // GNU_args_size
      default: fail(EINVAL);
    }
  }

  Address code_;
  Address location_ = 0;
  std::uint64_t code_unit_ = 0, data_unit_ = 0;
  Rules rules_;
  Columns initial_{};
  std::vector<Rules> remembered_;
};

struct CodeFacts {
  std::optional<GoFrame> go;
  std::string symbol;           // unless it is Go's
  std::optional<Row> row = {};  // once it has been needed
};

CodeFacts& facts_of(const InstalledFile& file, Address linked) {
  static std::map<std::pair<std::string, Address>, CodeFacts> known;
  if (const auto found = known.find({file.path, linked}); found != known.end())
    return found->second;
  static std::map<std::string, GoTable> go_tables;
  CodeFacts facts{go_tables.try_emplace(file.path, file).first->second.frame_at(linked), {}};
  if (!facts.go) facts.symbol = symbol_at(file, linked);
  return known.emplace(std::pair(file.path, linked), std::move(facts)).first->second;
}

// For a function that has taken that many bytes of the stack, below the way back.
Columns caller_beyond(const Space& space, Columns columns, std::uint64_t bytes) {
  columns[kReturnAddress] = Cursor{space, columns[kStackPointer] + bytes}.take<Address>();
  columns[kStackPointer] += bytes + sizeof(Address);
  return columns;
}

// Adds the frame of that code. Returns the registers of its caller.
Columns unwind(const Space& space, Address code, const Columns& columns,
               std::vector<CodeAddress>& frames) {
  const std::optional<Object> object = object_at(space, code);
  if (!object) {  // a call through a bad pointer has pushed nothing but the way back
    require(frames.empty(), EINVAL);
    frames.push_back({"", code});
    return caller_beyond(space, columns, 0);
  }
  const InstalledFile& file = *InstalledFile::at(object->path);
  const Address linked = code - object->moved_by;
  CodeFacts& facts = facts_of(file, linked);
  if (const std::optional<GoFrame>& go = facts.go) {
    for (const GoCall& inlined : go->inlined)
      frames.push_back({"", linked, inlined.function, inlined.place});
    frames.push_back({object->path, linked, go->call.function, go->call.place});
    // These begin a stack, or switch to another.
    for (const char* const last : {"goexit", "mstart", "mcall", "systemstack", "morestack"})
      require(go->call.function != std::string("runtime.") + last, ENOENT);
    return caller_beyond(space, columns, go->bytes);
  }
  frames.push_back({object->path, linked, facts.symbol});
  if (!facts.row) facts.row = Row(space, entry_for(space, *object, code), code);
  return facts.row->caller_of(space, columns);
}

// Adds the frames from those registers on. Returns the last stack pointer that it has reached.
Address walk(const Space& space, const Thread& thread, Columns columns, Stack& stack,
             std::size_t most_frames) {
  try {
    // After a call, the way back may be in the next line.
    for (Address back = 0, frames = 0; frames < most_frames; ++frames) {
      columns =
          unwind(space, columns[kReturnAddress] - std::exchange(back, 1), columns, stack.frames);
      if (const auto interrupted = interrupted_by(space, thread, columns[kStackPointer])) {
        if (interrupted->crash != 0) stack = {{}, interrupted->crash};
        columns = columns_of(interrupted->registers);
        back = 0;
      }
    }
  } catch (const CallFails&) {  // the outermost frame, or a damaged one
  }
  return columns[kStackPointer];
}

std::string memo_of_file(const std::string& file, const std::string& key,
                         const std::function<std::string()>& make) {
  return std::string(InstalledFile::at(file)->derived(key, make));
}

}  // namespace

Address load_bias_at(const Space& space, Address at) {
  const std::optional<Object> object = object_at(space, at);
  return object ? object->moved_by : 0;
}

Stack stack_of(const Process& process, const Thread& thread, std::size_t most_frames) {
  Stack stack;
  const Address reached =
      walk(*process.space, thread, columns_of(thread.registers), stack, most_frames);
  if (const std::optional<Interrupted> first = crash_above(process, thread, reached)) {
    stack = {{}, first->crash};
    walk(*process.space, thread, columns_of(first->registers), stack, most_frames);
  }
  stack.memo = memo_of_file;
  return stack;
}

}  // namespace quorate::sim::program
