// The decoder of x86-64 instructions, against the assembler and the disassembler.
#include "sim/linux/cpu/instruction_length.h"

#include <sstream>
#include <vector>

#include "sim/program/tests/programs_fixture.h"

namespace {

// Compares with what objdump makes of the file, and returns how many instructions it has.
int check_lengths_in(Programs& programs, const std::string& file) {
  using quorate::sim::program::instruction_length;
  // objdump joins FWAIT, 9b, with the instruction after it.
  REQUIRE(programs.run_filtered("objdump -d --insn-width=15 " + file,
                                R"(awk -F'\t' 'NF > 2 && $2 !~ /^9b/ { print $2 }' | sort -u)") ==
          0);
  std::istringstream lines(programs.out);
  std::string wrong;
  int count = 0;
  for (std::string line; std::getline(lines, line); ++count) {
    std::vector<std::uint8_t> code;
    std::istringstream digits(line);
    for (unsigned byte = 0; digits >> std::hex >> byte;)
      code.push_back(static_cast<std::uint8_t>(byte));
    const std::size_t size = code.size();
    code.insert(code.end(), 15, 0x90);
    if (instruction_length(code) != size || instruction_length({code.data(), size - 1}) != 0)
      wrong += line + '\n';
  }
  CHECK(wrong == "");
  return count;
}

}  // namespace

TEST_CASE("instruction length: forms that compilers rarely use") {
  Programs programs;
  programs.write("rare.s", R"(
    movabs 0x1122334455667788, %al; addr32 mov 0x11223344, %eax; movabs $1 << 40, %r9
    mov $1, %ax; addw $0x1234, 8(%rax); testb $1, (%rax); testw $300, (%rax); notl (%rax)
    enter $8, $0; ret $8; lea 8(,%rax,4), %rax; lea (%r13), %rax; lock cmpxchg16b (%r12)
    pause; cpuid; rdrand %r8w; rdpid %rax; rdtscp; xgetbv; vzeroupper; palignr $1, %xmm0, %xmm1
    vpshufd $1, %ymm9, %ymm1; vpternlogd $1, 64(%rax), %zmm1, %zmm2; crc32b (%rax), %eax
  )");
  REQUIRE(programs.run("cc -c rare.s") == 0);
  CHECK(check_lengths_in(programs, "rare.o") == 24);
}

TEST_CASE("instruction length: all that a static program has") {
  Programs programs;
  programs.compile("fixed", "../linux/conformance/processes.c", "-static");
  CHECK(check_lengths_in(programs, "fixed") > 20'000);
}
