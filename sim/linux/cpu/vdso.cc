#include "sim/linux/cpu/vdso.h"

#include <elf.h>
#include <sys/mman.h>
#include <sys/syscall.h>

#include <algorithm>
#include <cstring>
#include <new>
#include <string_view>

#include "sim/harness/world/cannot_run.h"
#include "sim/linux/cpu/processor.h"

extern "C" const char quorate_vdso_clock_gettime[], quorate_vdso_gettimeofday[],
    quorate_vdso_time[], quorate_vdso_end[];

// This code is copied to kVdso. It uses no stack, as Go gives it little. The page after it has a
// ClockReadings and then call_entry(). The masks have a bit for each clock: 0x8f3 for those that it
// serves, 0x821 for the wall clocks.
asm(R"(
  .pushsection .rodata
  .irp name, clock_gettime, gettimeofday, time, end
    .globl quorate_vdso_\name
    .hidden quorate_vdso_\name
  .endr
  .set .Lnext_ns, 0x7fe01000
  .set .Lend_ns, .Lnext_ns + 8
  .set .Lwall_ahead_ns, .Lnext_ns + 16
  .set .Lcall_entry, .Lnext_ns + 24

  .macro quorate_take_reading  # into rdx
    mov .Lnext_ns, %rdx
    cmp .Lend_ns, %rdx
    jge .Lcall
    addq $1000, .Lnext_ns
  .endm
  .macro quorate_divide by     # rdx; the rest stays there
    mov %rdx, %rax
    xor %edx, %edx
    mov $\by, %ecx
    div %rcx
  .endm

quorate_vdso_clock_gettime:
  mov $228, %eax
  cmp $32, %edi
  jae .Lcall
  mov $0x8f3, %ecx
  bt %edi, %ecx
  jnc .Lcall
  quorate_take_reading
  mov %edx, %ecx  # ClockReadings::fraction_ns()
  shr $6, %ecx
  and $511, %ecx
  add %rcx, %rdx
  mov $0x821, %ecx
  bt %edi, %ecx
  jnc 1f
  add .Lwall_ahead_ns, %rdx
1:
  quorate_divide 1000000000
  mov %rax, (%rsi)
  mov %rdx, 8(%rsi)
  xor %eax, %eax
  ret

quorate_vdso_gettimeofday:
  mov $96, %eax
  test %rdi, %rdi
  jz .Lcall
  test %rsi, %rsi
  jnz .Lcall
  quorate_take_reading
  add .Lwall_ahead_ns, %rdx
  quorate_divide 1000000000
  mov %rax, (%rdi)
  quorate_divide 1000
  mov %rax, 8(%rdi)
  xor %eax, %eax
  ret

quorate_vdso_time:
  mov $201, %eax
  quorate_take_reading
  add .Lwall_ahead_ns, %rdx
  quorate_divide 1000000000
  test %rdi, %rdi
  jz 1f
  mov %rax, (%rdi)
1:
  ret

.Lcall:
  lea 1b(%rip), %rcx
  jmp *.Lcall_entry
quorate_vdso_end:
  .popsection
)");

namespace quorate::sim::program {

namespace {

static_assert(kVdso + kPage == 0x7fe01000 && sizeof(ClockReadings) == 24 &&
              ClockReadings::kStepNs == 1000);

// A shared object with just what glibc, musl and Go look at.
struct VdsoFile {
  static constexpr std::uint32_t kSymbols = 4;  // with the null symbol

  Elf64_Ehdr header{};
  std::array<Elf64_Phdr, 2> segments{};
  std::array<Elf64_Dyn, 9> dynamic{};
  std::array<Elf64_Sym, kSymbols> symbols{};
  std::array<std::uint32_t, 3 + kSymbols> hash_table{1, kSymbols, 3, 0, 0, 1, 2};  // one chain
  Elf64_Verdef version{};
  Elf64_Verdaux version_name{};
  std::array<Elf64_Versym, kSymbols> versions{0, 2, 2, 2};
  std::array<char, 96> names{};
  alignas(16) std::array<char, 512> code{};
};

void fill(VdsoFile& file) {
  constexpr std::uint32_t kHashOfVersion = 0x3ae75f6;
  std::uint32_t names_end = 1;
  const auto add_name = [&](std::string_view name) {
    const std::uint32_t at = names_end;
    names_end += static_cast<std::uint32_t>(name.copy(&file.names.at(at), name.size())) + 1;
    return at;
  };
  const auto function = [&](std::string_view name, const char* code) {
    const Address at = offsetof(VdsoFile, code) + (code - +quorate_vdso_clock_gettime);
    return Elf64_Sym{add_name(name), ELF64_ST_INFO(STB_GLOBAL, STT_FUNC), 0, 1, at, 0};
  };
  file.header = {{ELFMAG0, 'E', 'L', 'F', ELFCLASS64, ELFDATA2LSB, EV_CURRENT},
                 ET_DYN,
                 EM_X86_64,
                 EV_CURRENT,
                 0,
                 offsetof(VdsoFile, segments),
                 0,
                 0,
                 sizeof(Elf64_Ehdr),
                 sizeof(Elf64_Phdr),
                 2,
                 0,
                 0,
                 0};
  constexpr Address kDynamic = offsetof(VdsoFile, dynamic);
  file.segments = {{{PT_LOAD, PF_R | PF_X, 0, 0, 0, kPage, kPage, kPage},
                    {PT_DYNAMIC, PF_R, kDynamic, kDynamic, kDynamic, sizeof file.dynamic,
                     sizeof file.dynamic, 8}}};
  file.dynamic = {{{DT_SONAME, {add_name("linux-vdso.so.1")}},
                   {DT_HASH, {offsetof(VdsoFile, hash_table)}},
                   {DT_STRTAB, {offsetof(VdsoFile, names)}},
                   {DT_STRSZ, {sizeof file.names}},
                   {DT_SYMTAB, {offsetof(VdsoFile, symbols)}},
                   {DT_SYMENT, {sizeof(Elf64_Sym)}},
                   {DT_VERDEF, {offsetof(VdsoFile, version)}},
                   {DT_VERSYM, {offsetof(VdsoFile, versions)}}}};
  file.symbols = {{{},
                   function("__vdso_clock_gettime", quorate_vdso_clock_gettime),
                   function("__vdso_gettimeofday", quorate_vdso_gettimeofday),
                   function("__vdso_time", quorate_vdso_time)}};
  file.version = {VER_DEF_CURRENT, 0, 2, 1, kHashOfVersion, sizeof(Elf64_Verdef), 0};
  file.version_name = {add_name("LINUX_2.6"), 0};
  std::copy(+quorate_vdso_clock_gettime, +quorate_vdso_end, file.code.begin());
}

}  // namespace

void map_vdso() {
  constexpr int kFlags = MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE;
  if (real_call(SYS_mmap, kVdso, kLowStubsEnd - kVdso, PROT_READ | PROT_EXEC, kFlags, -1) < 0 ||
      real_call(SYS_mprotect, kVdso, 2 * kPage, PROT_READ | PROT_WRITE) < 0)
    throw CannotRun("this machine refuses to map the programs' vDSO");
  fill(*new (pointer_to(kVdso)) VdsoFile);
  const Address entry = call_entry();
  std::memcpy(pointer_to(kVdso + kPage + sizeof(ClockReadings)), &entry, sizeof entry);
  real_call(SYS_mprotect, kVdso, kPage, PROT_READ | PROT_EXEC);
}

}  // namespace quorate::sim::program
