// Finds the instructions that the simulator emulates.
//
// The real processor still answers them in code that a JIT generates, in a stripped program without
// unwind tables, and in an executable on the node's own disk. With `cpuid_fault`, CPUID is trapped
// even there, and programs then do not try RDRAND.
#include "sim/linux/kernel/trapped_instructions.h"

#include <elf.h>

#include <algorithm>
#include <csignal>

#include "sim/harness/world/cannot_run.h"
#include "sim/linux/cpu/instruction_length.h"
#include "sim/linux/kernel/errors.h"
#include "sim/linux/kernel/functions.h"
#include "sim/linux/kernel/processor_model.h"

namespace quorate::sim::program {

namespace {

constexpr std::string_view kIdentify = "\x0f\xa2", kGetState = "\x0f\x01\xd0";
constexpr std::string_view kRandom = "\x0f\xc7";  // and RDPID, after 0xf3

// Whether the code begins with a pause in a loop that ends by itself, where a trap for each pass
// would only be slow: Go's, or one that counts down to a call, as Erlang's does to sched_yield().
bool is_counted_pause(std::string_view code) {
  if (code.starts_with("\xf3\x90\x83\xe8\x01\x75\xf9")) return true;
  // The opcode, and a byte in that range.
  const auto takes = [&code](std::string_view opcode, std::uint8_t least, std::uint8_t most) {
    if (!code.starts_with(opcode) || code == opcode) return false;
    const auto next = static_cast<std::uint8_t>(code[opcode.size()]);
    if (next < least || next > most) return false;
    code.remove_prefix(opcode.size() + 1);
    return true;
  };
  if (!takes("\xf3", 0x90, 0x90)) return false;
  takes("", 0x40, 0x4f);  // REX
  const bool decrements =
      takes("\xff", 0xc8, 0xcf) || (takes("\x83", 0xe8, 0xef) && takes("", 1, 1));
  const bool jumps_back = takes("", 0x75, 0x75) && takes("", 0x80, 0xff);
  return decrements && jumps_back && (code.starts_with('\xe8') || code.starts_with("\xff\x15"));
}

// Given that the opcode is in it at that place.
bool is_trapped(std::string_view instruction, std::size_t place, std::string_view opcode) {
  if (opcode != kRandom) return instruction == opcode;
  const std::string_view prefixes = instruction.substr(0, place);
  const auto last = static_cast<std::uint8_t>(instruction.back());
  return instruction.size() == place + 3 && place <= 2 && last >= 0xf0 &&
         std::ranges::all_of(prefixes, [last](std::uint8_t byte) {
           return byte == 0x66 || byte >> 4 == 4 || (byte == 0xf3 && last >= 0xf8);
         });
}

// The same bytes occur within other instructions and in data, so their functions are decoded.
void find_in_segment(const InstalledFile& file, const Elf64_Phdr& segment, Opcodes& to) {
  const auto bytes = file.items<char>(segment.p_offset, segment.p_filesz);
  const std::string_view code(bytes.data(), bytes.size());
  Opcodes suspects;
  for (const std::string_view opcode : {kPause, kIdentify, kGetState, kRandom})
    for (std::size_t end = opcode.size() - 1; (end = code.find(opcode.back(), end)) != code.npos;)
      if (code.substr(0, ++end).ends_with(opcode) &&
          !is_counted_pause(code.substr(end - opcode.size())))
        suspects[end - opcode.size()] = opcode;
  if (suspects.empty()) return;
  for (const auto [address, size] : functions_of(file)) {
    const std::size_t begin = address - segment.p_vaddr;
    if (!is_within(begin, size, 0, code.size())) continue;
    const auto first = suspects.lower_bound(begin), end = suspects.lower_bound(begin + size);
    if (first == end) continue;
    const std::vector<std::size_t> borders = borders_in(code.substr(begin, size));
    if (borders.empty()) continue;
    for (auto one = first; one != end; one = suspects.erase(one)) {
      const auto [at, opcode] = *one;
      const auto after = std::ranges::upper_bound(borders, at - begin);
      if (is_trapped(code.substr(begin + after[-1], *after - after[-1]), at - begin - after[-1],
                     opcode))
        to[segment.p_offset + at] = opcode;
    }
  }
}

// It needs its program at addresses where the simulator is.
void refuse_thread_sanitizer(const InstalledFile& file) {
  const Elf64_Shdr table = file.section(".dynstr");
  const auto names = file.items<char>(table.sh_offset, table.sh_size);
  if (std::string_view(names.data(), names.size()).contains("__tsan_init"))
    throw CannotRun(file.path +
                    " is built with ThreadSanitizer, which can't run in the simulator; "
                    "build it without -fsanitize=thread");
}

Opcodes find_in_file(const InstalledFile& file) {
  refuse_thread_sanitizer(file);
  Opcodes found;
  for (const Elf64_Phdr& segment : file.segments())
    if (segment.p_type == PT_LOAD && (segment.p_flags & PF_X) != 0 && segment.p_filesz > 0)
      find_in_segment(file, segment, found);
  return found;
}

}  // namespace

std::string_view replaced_opcode(const Space& space, Address trap) {
  const auto region = space.region_at(trap);
  if (region == space.regions().end() || region->second.traps == nullptr) return {};
  const Opcodes& all = *region->second.traps;
  const auto found = all.find(region->second.offset + (trap - region->first));
  return found == all.end() ? std::string_view() : found->second;
}

const Opcodes& replaced_instructions_in(const InstalledFile& file) {
  static std::map<std::string, Opcodes> known;
  if (const auto found = known.find(file.path); found != known.end()) return found->second;
  return known[file.path] = find_in_file(file);
}

bool emulate_instruction(Kernel& kernel, Machine& machine, Thread& thread, const Stop& fault) {
  constexpr std::uint64_t kArithmeticFlags = 0x8d5, kCarry = 1;
  if (fault.signal != SIGSEGV || fault.code != SI_KERNEL) return false;
  const Space& space = *machine.processes.at(thread.pid).space;
  Registers& registers = thread.registers;
  std::array<char, 5> bytes{};
  for (std::size_t i = 0; i < bytes.size(); ++i) space.read(registers.rip + i, {&bytes[i], 1});
  const std::string_view code(bytes.data(), bytes.size());
  const bool is_rdtscp = code.starts_with("\x0f\x01\xf9");
  if (is_rdtscp || code.starts_with("\x0f\x31")) {
    const std::uint64_t count = 1000 * (machine.clock_at(kernel.now()) - machine.booted_at).us();
    registers.rax = count & UINT32_MAX;
    registers.rdx = count >> 32;
    if (is_rdtscp) registers.rcx = 0;
    registers.rip += is_rdtscp ? 3 : 2;
    return true;
  }
  const bool is_plain_identify = code.starts_with(kIdentify);
  const std::size_t prefixes = is_plain_identify ? 0 : code.find(kTrap);
  if (prefixes > 2) return false;
  const std::string_view opcode =
      is_plain_identify ? kIdentify : replaced_opcode(space, registers.rip + prefixes);
  if (opcode == kIdentify) {
    const auto words = identify_processor(static_cast<std::uint32_t>(registers.rax),
                                          static_cast<std::uint32_t>(registers.rcx));
    std::tie(registers.rax, registers.rbx, registers.rcx, registers.rdx) = std::tuple_cat(words);
  } else if (opcode == kGetState) {
    registers.rax = identify_processor(0xd, 0)[0];
    registers.rdx = 0;
  }
  registers.rip += opcode.size();
  if (opcode != kRandom) return !opcode.empty();
  registers.rip += prefixes + 1;
  const int rex = prefixes > 0 && code[prefixes - 1] >> 4 == 4 ? code[prefixes - 1] : 0;
  std::uint64_t& to = registers.*kRegisterByNumber[(code[prefixes + 2] & 7) | (rex & 1) << 3];
  if (code[0] == '\xf3') {
    to = 0;
    return true;
  }
  const std::uint64_t drawn = kernel.draw(machine);
  to = (rex & 8) != 0    ? drawn
       : code[0] == 0x66 ? (to & ~0xffffULL) | (drawn & 0xffff)
                         : drawn & UINT32_MAX;
  registers.flags = (registers.flags & ~kArithmeticFlags) | kCarry;
  return true;
}

}  // namespace quorate::sim::program
