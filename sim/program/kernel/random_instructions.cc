#include "sim/program/kernel/random_instructions.h"

#include <elf.h>

#include <algorithm>
#include <csignal>

#include "sim/program/cpu/instruction_length.h"
#include "sim/program/kernel/errors.h"

namespace quorate::sim::program {

namespace {

// The addresses at which functions begin, in order, from the table in .eh_frame_hdr.
std::vector<Address> function_starts(const InstalledFile& file, const Elf64_Phdr& table) {
  constexpr std::int32_t kUsualEncodings = 0x3b031b01;
  const auto words = file.items<std::int32_t>(table.p_offset, table.p_filesz / 4);
  std::vector<Address> starts;
  for (std::size_t i = 3; i < words.size() && words[0] == kUsualEncodings; i += 2)
    starts.push_back(table.p_vaddr + words[i]);
  return starts;
}

// The same three bytes occur within other instructions, so the function is decoded up to them.
void find_in_segment(const InstalledFile& file, const Elf64_Phdr& segment,
                     const std::vector<Address>& starts, std::vector<std::uint64_t>& to) {
  constexpr std::size_t kLongestFunction = 1 << 16;
  const auto code = file.items<std::uint8_t>(segment.p_offset, segment.p_filesz);
  const std::string_view text(reinterpret_cast<const char*>(code.data()), code.size());
  for (std::size_t at = 0; (at = text.find('\xc7', at + 1)) < text.size() - 1;) {
    if (code[at - 1] != 0x0f || code[at + 1] < 0xf0) continue;
    const auto after = std::ranges::upper_bound(starts, segment.p_vaddr + at - 1);
    if (after == starts.begin() || after[-1] < segment.p_vaddr) continue;
    std::size_t next = after[-1] - segment.p_vaddr, length = 1;
    if (at - next > kLongestFunction) continue;
    while (length > 0 && next + (length = instruction_length(std::span(code).subspan(next))) <= at)
      next += length;
    const bool is_rdpid = code[next] == 0xf3;
    if (next + length == at + 2 && length >= 3 && !is_rdpid &&
        std::all_of(&code[next], &code[at - 1], [](auto b) { return b == 0x66 || b >> 4 == 4; }))
      to.push_back(segment.p_offset + at - 1);
  }
}

std::vector<std::uint64_t> find_in_file(const InstalledFile& file) {
  const std::vector<Elf64_Phdr> segments = file.segments();
  const auto table =
      std::ranges::find(segments, std::uint32_t{PT_GNU_EH_FRAME}, &Elf64_Phdr::p_type);
  if (table == segments.end()) return {};
  const std::vector<Address> starts = function_starts(file, *table);
  std::vector<std::uint64_t> found;
  for (const Elf64_Phdr& segment : segments)
    if (segment.p_type == PT_LOAD && (segment.p_flags & PF_X) != 0 && segment.p_filesz > 0)
      find_in_segment(file, segment, starts, found);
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

bool is_replaced(const Space& space, Address opcode) {
  const auto region = space.region_at(opcode);
  if (region == space.regions().end()) return false;
  const InstalledFile* const file = InstalledFile::at(region->second.path);
  return file != nullptr && !file->path.empty() &&
         std::ranges::binary_search(random_instructions_in(*file),
                                    region->second.offset + (opcode - region->first));
}

}  // namespace

std::span<const std::uint64_t> random_instructions_in(const InstalledFile& file) {
  static std::map<std::string, std::vector<std::uint64_t>> known;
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
  const std::size_t prefixes = code.find(kRandomTrap);
  if (fault.signal != SIGILL || prefixes > 2 || !is_replaced(space, registers.rip + prefixes))
    return false;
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
