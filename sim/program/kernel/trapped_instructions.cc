#include "sim/program/kernel/trapped_instructions.h"

#include <elf.h>

#include <algorithm>
#include <csignal>

#include "sim/program/cpu/instruction_length.h"
#include "sim/program/kernel/errors.h"

namespace quorate::sim::program {

namespace {

constexpr std::string_view kPause = "\xf3\x90", kRandom = "\x0f\xc7";

struct Function {
  Address begin = 0;
  std::uint64_t entry = 0;  // the offset of its entry in .eh_frame
};

// In order, from the table in .eh_frame_hdr.
std::vector<Function> functions_of(const InstalledFile& file, const Elf64_Phdr& table) {
  constexpr std::int32_t kUsualEncodings = 0x3b031b01;
  const auto words = file.items<std::int32_t>(table.p_offset, table.p_filesz / 4);
  std::vector<Function> functions;
  for (std::size_t i = 3; i + 1 < words.size() && words[0] == kUsualEncodings; i += 2)
    functions.push_back({table.p_vaddr + words[i], table.p_offset + words[i + 1]});
  return functions;
}

// The instruction that has the byte at `at`. Empty if that is data, or can't be decoded.
std::span<const std::uint8_t> instruction_around(std::span<const std::uint8_t> function,
                                                 std::size_t at) {
  for (std::size_t next = 0, length = 1; length > 0 && at < function.size(); next += length) {
    length = instruction_length(function.subspan(next));
    if (next + length > at) return function.subspan(next, length);
  }
  return {};
}

// Given that two of its bytes are one of the opcodes.
bool is_trapped(std::span<const std::uint8_t> instruction, const std::uint8_t* opcode) {
  if (instruction.empty()) return false;
  if (*opcode == 0xf3) return instruction.data() == opcode && instruction.size() == 2;
  return &instruction.back() == opcode + 2 && opcode[2] >= 0xf0 &&
         std::all_of(instruction.data(), opcode, [](auto b) { return b == 0x66 || b >> 4 == 4; });
}

// The same bytes occur within other instructions and in data, so functions are decoded up to them.
void find_in_segment(const InstalledFile& file, const Elf64_Phdr& segment,
                     const std::vector<Function>& functions, Opcodes& to) {
  constexpr std::size_t kLongestFunction = 1 << 16, kSizeInEntry = 12;
  const auto code = file.items<std::uint8_t>(segment.p_offset, segment.p_filesz);
  const std::string_view text(reinterpret_cast<const char*>(code.data()), code.size());
  for (const std::string_view opcode : {kPause, kRandom}) {
    for (std::size_t second = 0; (second = text.find(opcode[1], second + 1)) != text.npos;) {
      const std::size_t at = second - 1;
      if (text[at] != opcode[0]) continue;
      const auto after =
          std::ranges::upper_bound(functions, segment.p_vaddr + at, {}, &Function::begin);
      if (after == functions.begin() || after[-1].begin < segment.p_vaddr) continue;
      const std::size_t begin = after[-1].begin - segment.p_vaddr;
      const auto size = file.items<std::uint32_t>(after[-1].entry + kSizeInEntry, 1);
      if (size.empty() || size[0] > std::min(kLongestFunction, code.size() - begin)) continue;
      if (is_trapped(instruction_around(std::span(code).subspan(begin, size[0]), at - begin),
                     &code[at]))
        to[segment.p_offset + at] = opcode;
    }
  }
}

Opcodes find_in_file(const InstalledFile& file) {
  const std::vector<Elf64_Phdr> segments = file.segments();
  const auto table =
      std::ranges::find(segments, std::uint32_t{PT_GNU_EH_FRAME}, &Elf64_Phdr::p_type);
  if (table == segments.end()) return {};
  const std::vector<Function> functions = functions_of(file, *table);
  Opcodes found;
  for (const Elf64_Phdr& segment : segments)
    if (segment.p_type == PT_LOAD && (segment.p_flags & PF_X) != 0 && segment.p_filesz > 0)
      find_in_segment(file, segment, functions, found);
  return found;
}

// By the number that instructions give it.
std::uint64_t& register_of(Registers& all, unsigned number) {
  using R = GeneralRegisters;
  constexpr std::array kInOrder{&R::rax, &R::rcx, &R::rdx, &R::rbx, &R::rsp, &R::rbp,
                                &R::rsi, &R::rdi, &R::r8,  &R::r9,  &R::r10, &R::r11,
                                &R::r12, &R::r13, &R::r14, &R::r15};
  return all.*kInOrder[number];
}

// The two bytes that the trap there has replaced. Empty: it is the program's own.
std::string_view replaced_opcode(const Space& space, Address trap) {
  const auto region = space.region_at(trap);
  if (region == space.regions().end() || region->second.path.empty()) return {};
  const InstalledFile* const file = InstalledFile::at(region->second.path);
  if (file == nullptr) return {};
  const Opcodes& all = replaced_instructions_in(*file);
  const auto found = all.find(region->second.offset + (trap - region->first));
  return found == all.end() ? std::string_view() : found->second;
}

}  // namespace

const Opcodes& replaced_instructions_in(const InstalledFile& file) {
  static std::map<std::string, Opcodes> known;
  if (const auto found = known.find(file.path); found != known.end()) return found->second;
  return known[file.path] = find_in_file(file);
}

bool emulate_instruction(Kernel& kernel, Machine& machine, Thread& thread, const Stop& fault) {
  constexpr std::uint64_t kArithmeticFlags = 0x8d5, kCarry = 1;
  const Space& space = *machine.processes.at(thread.pid).space;
  Registers& registers = thread.registers;
  std::array<char, 5> bytes{};
  for (std::size_t i = 0; i < bytes.size(); ++i) space.read(registers.rip + i, {&bytes[i], 1});
  const std::string_view code(bytes.data(), bytes.size());
  if (fault.signal == SIGSEGV && fault.code == SI_KERNEL) {
    const bool is_rdtscp = code.starts_with("\x0f\x01\xf9");
    if (!is_rdtscp && !code.starts_with("\x0f\x31")) return false;
    const std::uint64_t count = 1000 * (machine.clock_at(kernel.now()) - machine.booted_at).us();
    registers.rax = count & UINT32_MAX;
    registers.rdx = count >> 32;
    if (is_rdtscp) registers.rcx = 0;
    registers.rip += is_rdtscp ? 3 : 2;
    return true;
  }
  const std::size_t prefixes = code.find(kTrap);
  if (fault.signal != SIGILL || prefixes > 2) return false;
  const std::string_view opcode = replaced_opcode(space, registers.rip + prefixes);
  if (opcode == kPause) registers.rip += kPause.size();
  if (opcode != kRandom) return opcode == kPause;
  const int rex = prefixes > 0 && code[prefixes - 1] >> 4 == 4 ? code[prefixes - 1] : 0;
  std::uint64_t& to = register_of(registers, (code[prefixes + 2] & 7) | (rex & 1) << 3);
  const std::uint64_t drawn = kernel.throw_dice(machine);
  to = (rex & 8) != 0    ? drawn
       : code[0] == 0x66 ? (to & ~0xffffULL) | (drawn & 0xffff)
                         : drawn & UINT32_MAX;
  registers.flags = (registers.flags & ~kArithmeticFlags) | kCarry;
  registers.rip += prefixes + 3;
  return true;
}

}  // namespace quorate::sim::program
