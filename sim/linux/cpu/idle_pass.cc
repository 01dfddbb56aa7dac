#include "sim/linux/cpu/idle_pass.h"

#include <sys/mman.h>

#include <algorithm>
#include <cstring>
#include <ranges>

#include "sim/linux/cpu/memory_operand.h"
#include "sim/linux/cpu/space.h"

namespace quorate::sim::program {

namespace {

constexpr std::uint64_t kWord = sizeof(std::uint64_t);
// Each instruction that is followed takes about 10 us.
constexpr int kLongestPass = 1024;

// A patched call (call_sites.h) takes other instructions than a trapped one, and the limit must not
// depend on that. Neither has a conditional jump or a memory operand.
bool counts_towards_limit(const Instruction& instruction, const MemoryOperand& operand) {
  const int row = instruction.opcode >> 4;
  return operand.size > 0 || (instruction.map == 0 && row == 7) ||
         (instruction.map == 1 && row == 8);
}

}  // namespace

std::optional<std::uint64_t> word_at(const Space& space, Address at) {
  std::uint64_t word = 0;
  if (!space.read(at, {reinterpret_cast<char*>(&word), kWord})) return {};
  return word;
}

bool IdlePass::add_instruction(const Space& space, const Registers& registers) {
  const Address rip = registers.rip;
  if (is_within(rip, 1, kVdso, kLowStubs)) return false;
  const auto code = space.region_at(rip);
  if (code == space.regions().end()) return true;  // the stub of a patched call
  std::array<std::uint8_t, Instruction::kLongest> bytes{};
  const std::size_t size = std::min<std::uint64_t>(bytes.size(), code->second.end - rip);
  if (!space.read(rip, {reinterpret_cast<char*>(bytes.data()), size})) return false;
  const Instruction instruction = decode({bytes.data(), size});
  const std::optional<MemoryOperand> operand = memory_operand(instruction, bytes, registers);
  if (!operand) return false;
  if (!code->second.is_pristine) add_memory(space, rip, instruction.length);
  add_memory(space, operand->at, operand->size);
  add_memory(space, registers.rsp - kWord, 2 * kWord);
  if (!counts_towards_limit(instruction, *operand)) return ++uncounted_in_a_row_ < kLongestPass;
  uncounted_in_a_row_ = 0;
  return ++counted_ < kLongestPass;
}

// Only the simulator changes the code of a file, with its traps and patches.
void IdlePass::add_memory(const Space& space, Address at, std::uint64_t size) {
  for (Address next = at / kWord * kWord; size > 0 && next < at + size; next += kWord) {
    const std::optional<std::uint64_t> word = word_at(space, next);
    if (!word) continue;
    const Region& region = space.region_at(next)->second;
    if (!region.is_pristine || (region.protection & PROT_EXEC) == 0)
      words_.try_emplace(next, *word);
  }
}

// The rest of the vector registers is saved in a form that depends on the processor.
bool IdlePass::has_same_registers(const Registers& registers) const {
  constexpr std::size_t kXmmAt = 160 - offsetof(VectorRegisters, rest), kXmmBytes = 256;
  return GeneralRegisters(first_) == GeneralRegisters(registers) &&
         std::memcmp(&first_.vectors.rest[kXmmAt], &registers.vectors.rest[kXmmAt], kXmmBytes) == 0;
}

bool IdlePass::has_same_memory(const Space& space) const {
  return std::ranges::all_of(words_, [&space](const auto& recorded) {
    return word_at(space, recorded.first) == recorded.second;
  });
}

std::vector<Address> IdlePass::changed_words(const Space& space) const {
  std::vector<Address> changed;
  for (const auto& [at, word] : words_)
    if (word_at(space, at) != word) changed.push_back(at);
  return changed;
}

std::vector<Address> IdlePass::used_words() const {
  return std::ranges::to<std::vector>(std::views::keys(words_));
}

}  // namespace quorate::sim::program
