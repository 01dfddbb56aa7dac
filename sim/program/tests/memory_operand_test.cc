// The memory operands of instructions, as the assembler encodes them.
#include "sim/linux/cpu/memory_operand.h"

#include "sim/program/tests/programs_fixture.h"

namespace quorate::sim::program::memory_operand_test {

TEST_CASE("memory operand: each form of an address, and instructions that have several") {
  constexpr Address kUnknown = 1, kNone = 0;
  const std::vector<std::pair<std::string, Address>> cases{
      {"mov (%rax), %ecx", 0x1'0000'0100},
      {"mov (%eax), %ecx", 0x100},
      {"cmpb $1, -8(%rbp)", 0x2000 - 8},
      {"incq 0x1234(%rsp)", 0x3000 + 0x1234},
      {"mov (%r12), %rax", 0x40},
      {"mov (%r13), %rax", 0x5000},
      {"mov 4(%r13,%r12,8), %rax", 0x5000 + 8 * 0x40 + 4},
      {"mov 0x700(,%r12,2), %eax", 0x780},
      {"cmpl $77777, 16(%rip)", 0x9000 + 10 + 16},
      {"mov %fs:-16, %rax", 0x8000 - 16},
      {"lock cmpxchg %ecx, 4(%rbp)", 0x2004},
      {"pshufb (%r13), %xmm1", 0x5000},
      {"vmovdqu 32(%rbp), %ymm1", 0x2020},
      {"vpcmpeqb (%r13,%r12), %ymm1, %ymm2", 0x5040},
      {"call *8(%rbp)", 0x2008},
      {"leave", 0x2000},
      {"lea 8(%rbp), %rax", kNone},
      {"bt %eax, %ecx", kNone},
      {"push %rax", kNone},
      {"bt %eax, (%rbp)", kUnknown},
      {"rep movsb", kUnknown},
      {"fldl (%rbp)", kUnknown},
      {"mov %gs:8, %rax", kUnknown},
      {"vmovdqu64 64(%rbp), %zmm1", kUnknown},
      {"vpgatherdd %ymm1, (%rbp,%ymm2), %ymm3", kUnknown}};
  std::string source;
  for (const auto& [text, address] : cases) source += text + '\n';
  Programs programs;
  programs.write("all.s", source);
  REQUIRE(programs.run("cc -c all.s && objcopy -O binary -j .text all.o all") == 0);
  const std::string bytes = programs.text_of("all");
  std::span code(reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size());
  Registers registers;
  registers.rax = 0x1'0000'0100;
  registers.rbp = 0x2000;
  registers.rsp = 0x3000;
  registers.r12 = 0x40;
  registers.r13 = 0x5000;
  registers.fs = 0x8000;
  registers.rip = 0x9000;
  for (const auto& one : cases) {
    const Instruction instruction = decode(code);
    const std::optional<MemoryOperand> operand = memory_operand(instruction, code, registers);
    CHECK_MESSAGE((operand ? operand->at : kUnknown) == one.second, one.first);
    code = code.subspan(instruction.length);
  }
  CHECK(code.empty());
}

}  // namespace quorate::sim::program::memory_operand_test
