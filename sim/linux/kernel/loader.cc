#include "sim/linux/kernel/loader.h"

#include <elf.h>
#include <sys/auxv.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <numeric>

#include "sim/linux/kernel/errors.h"
#include "sim/linux/kernel/trapped_instructions.h"

namespace quorate::sim::program {

namespace {

constexpr int kMostInterpreters = 4;

struct Elf {
  FileRef file;
  Elf64_Ehdr header{};
  std::vector<Elf64_Phdr> segments = {};
  std::string interpreter = {};
  Address low = UINT64_MAX, high = 0;  // of its segments, before they are moved by ...
  Address base = 0;
};

std::string head_of(const FileSystem& disk, FileRef file, std::uint64_t offset, std::size_t most) {
  std::string bytes(most, '\0');
  bytes.resize(read_file(disk, file, offset, bytes));
  return bytes;
}

FileRef find_executable(const Machine& machine, const Viewpoint& from, const std::string& path) {
  const FileRef file = find_path(machine.disk, from, path, true).file;
  require(static_cast<bool>(file), ENOENT);
  const std::uint32_t mode = mode_of(machine.disk, file);
  require(S_ISREG(mode) && (mode & 0111) != 0, EACCES);
  require(from.user == nullptr || permits(machine.disk, *from.user, file, X_OK), EACCES);
  return file;
}

// Puts a script's interpreter in front of its command. False: it is no script.
bool add_interpreter(const std::string& head, Command& command) {
  if (!head.starts_with("#!")) return false;
  std::string line = head.substr(2, head.find('\n') - 2);
  line.erase(line.find_last_not_of(" \t") + 1).erase(0, line.find_first_not_of(" \t"));
  require(!line.empty(), ENOEXEC);
  const std::size_t gap = line.find_first_of(" \t");
  command.words.front() = std::exchange(command.path, line.substr(0, gap));
  if (gap != line.npos)
    command.words.insert(command.words.begin(), line.substr(line.find_first_not_of(" \t", gap)));
  command.words.insert(command.words.begin(), command.path);
  return true;
}

Elf read_elf(const FileSystem& disk, FileRef file) {
  Elf elf{file};
  const Elf64_Ehdr& header = elf.header;
  read_file(disk, file, 0, {reinterpret_cast<char*>(&elf.header), sizeof header});
  require(std::memcmp(header.e_ident, ELFMAG, SELFMAG) == 0 && header.e_machine == EM_X86_64 &&
              header.e_ident[EI_CLASS] == ELFCLASS64 &&
              (header.e_type == ET_EXEC || header.e_type == ET_DYN),
          ENOEXEC);
  elf.segments.resize(header.e_phnum);
  read_file(disk, file, header.e_phoff,
            {reinterpret_cast<char*>(elf.segments.data()), header.e_phnum * sizeof(Elf64_Phdr)});
  for (const Elf64_Phdr& segment : elf.segments) {
    if (segment.p_type == PT_INTERP)
      elf.interpreter = head_of(disk, file, segment.p_offset, 256).c_str();  // NOLINT: up to its 0
    if (segment.p_type != PT_LOAD) continue;
    require(segment.p_filesz <= segment.p_memsz && segment.p_memsz < 32 * kGiB &&
                segment.p_offset % kPage == segment.p_vaddr % kPage &&
                segment.p_offset <= size_of(disk, file) &&
                segment.p_filesz <= size_of(disk, file) - segment.p_offset,
            ENOEXEC);
    elf.low = std::min(elf.low, page_down(segment.p_vaddr));
    elf.high = std::max(elf.high, page_up(segment.p_vaddr + segment.p_memsz));
  }
  require(elf.low < elf.high && elf.high - elf.low < 32 * kGiB &&
              (header.e_type == ET_DYN || is_for_programs(elf.low, elf.high - elf.low)),
          ENOEXEC);
  return elf;
}

void map_elf(Space& space, const FileSystem& disk, Elf& elf) {
  if (elf.header.e_type == ET_DYN) elf.base = space.find_room(elf.high - elf.low, true) - elf.low;
  for (const Elf64_Phdr& segment : elf.segments) {
    if (segment.p_type != PT_LOAD) continue;
    const Address begin = page_down(elf.base + segment.p_vaddr);
    const Address filled = elf.base + segment.p_vaddr + segment.p_filesz;
    const Address end = page_up(elf.base + segment.p_vaddr + segment.p_memsz);
    const int protection = PROT_READ | ((segment.p_flags & PF_W) != 0 ? PROT_WRITE : 0) |
                           ((segment.p_flags & PF_X) != 0 ? PROT_EXEC : 0);
    // As one region, the data of a program with fixed addresses moves at once (cpu/low_memory.h).
    if (elf.header.e_type == ET_EXEC && (protection & ~PROT_READ) == PROT_WRITE) {
      space.map(begin, {.end = end, .protection = protection});
      space.write(begin, head_of(disk, elf.file, page_down(segment.p_offset), filled - begin));
      continue;
    }
    const Address zeros = segment.p_filesz == 0 ? begin : page_up(filled);
    if (zeros > begin)
      map_privately(space, disk, elf.file, page_down(segment.p_offset), begin, zeros - begin,
                    protection);
    if (segment.p_memsz > segment.p_filesz && zeros > filled)
      space.write(filled, std::string(zeros - filled, '\0'));
    if (end > zeros) space.map(zeros, {.end = end, .protection = protection});
  }
}

Address headers_of(const Elf& elf) {
  const auto first = std::ranges::find(elf.segments, std::uint32_t{PT_LOAD}, &Elf64_Phdr::p_type);
  return elf.base + first->p_vaddr - first->p_offset + elf.header.e_phoff;
}

// Returns the stack pointer, and sets the process's auxiliary vector.
Address fill_stack(Space& space, Process& process, const Command& command, const Elf& program,
                   const Elf& linker) {
  const Address top = space.window().stack() + Window::kStackSize;
  const bool runs_code = std::ranges::any_of(program.segments, [](const Elf64_Phdr& segment) {
    return segment.p_type == PT_GNU_STACK && (segment.p_flags & PF_X) != 0;
  });
  space.map(space.window().stack(),
            {.end = top, .protection = PROT_READ | PROT_WRITE | (runs_code ? PROT_EXEC : 0)});
  space.map(top, {.end = space.window().random() + kPage, .protection = PROT_READ | PROT_WRITE});
  const std::string platform("x86_64", sizeof "x86_64");
  const std::string text =
      platform + process.command_line + process.environment + command.path + '\0';
  const Address text_at = top - 8 - text.size();
  Address next = text_at + platform.size();
  std::vector<std::uint64_t> table{command.words.size()};
  for (const auto* list : {&command.words, &command.environment}) {
    for (const std::string& word : *list)
      table.push_back(std::exchange(next, next + word.size() + 1));
    table.push_back(0);
  }
  const std::pair<std::uint64_t, std::uint64_t> auxiliary[] = {
      {AT_PHDR, headers_of(program)},
      {AT_PHENT, sizeof(Elf64_Phdr)},
      {AT_PHNUM, program.segments.size()},
      {AT_ENTRY, program.base + program.header.e_entry},
      {AT_BASE, linker.base},
      {AT_PAGESZ, kPage},
      {AT_CLKTCK, 100},
      {AT_UID, process.credentials.user.real},
      {AT_EUID, process.credentials.user.effective},
      {AT_GID, process.credentials.group.real},
      {AT_EGID, process.credentials.group.effective},
      {AT_SECURE, 0},
      {AT_MINSIGSTKSZ, 2048},
      {AT_SYSINFO_EHDR, kVdso},
      {AT_RANDOM, space.window().random()},
      {AT_PLATFORM, text_at},
      {AT_EXECFN, next},
      {AT_NULL, 0}};
  process.auxiliary_vector = as_string(auxiliary);
  for (const auto& [key, value] : auxiliary) table.insert(table.end(), {key, value});
  // Holds tell calls apart by the depth of the stack, which must not depend on the length of a
  // path.
  const Address bottom = (text_at / kStackAlignment * kStackAlignment - table.size() * 8) / 16 * 16;
  space.write(text_at, text);
  space.write(bottom, {reinterpret_cast<const char*>(table.data()), table.size() * 8});
  return bottom;
}

std::string joined_by_zeros(const std::vector<std::string>& words) {
  std::string all;
  for (const std::string& word : words) all += word + '\0';
  return all;
}

struct Parts {
  Elf program, linker;
  std::vector<FileRef> files;  // theirs, and those of scripts
};

// For a script, `command` becomes that of its interpreter.
Parts find_parts(const Machine& machine, const Viewpoint& from, Command& command) {
  Parts parts;
  const auto find = [&](const std::string& path) {
    return parts.files.emplace_back(find_executable(machine, from, path));
  };
  FileRef file = find(command.path);
  for (int depth = 0; add_interpreter(head_of(machine.disk, file, 0, 256), command); ++depth) {
    require(depth < kMostInterpreters, ELOOP);
    file = find(command.path);
  }
  parts.program = read_elf(machine.disk, file);
  if (!parts.program.interpreter.empty())
    parts.linker = read_elf(machine.disk, find(parts.program.interpreter));
  return parts;
}

}  // namespace

ProgramCosts& program_costs() {
  static ProgramCosts all;
  return all;
}

// A start makes few calls for its time, which goes into mappings, page faults and patches. Those
// grow with the program. The numbers are fitted to the examples in C and Go.
void charge_start(Kernel& kernel, const Process& process) {
  constexpr std::uint64_t kCallsPerStart = 300, kProgramBytesPerCall = 4096;
  ++process.cost->starts;
  kernel.work_of_starts += kCallsPerStart + process.program_bytes / kProgramBytesPerCall;
}

void draw_random_bytes(Kernel& kernel, Machine& machine, const Space& space) {
  std::array<char, 16> bytes{};
  kernel.fill_randomly(machine, bytes);
  space.write(space.window().random(), bytes);
}

std::vector<unsigned> free_windows(const Kernel& kernel, const Machine& machine) {
  std::vector<unsigned> all(machine.end_of_windows - machine.first_window);
  std::iota(all.begin(), all.end(), machine.first_window);
  // The next run then finds the memory of the node's first life still mapped.
  if (machine.starts > 1) std::ranges::reverse(all);
  for (const auto& [party, other] : kernel.machines)
    for (const auto& [pid, process] : other.processes)
      if (process.space) std::erase(all, process.space->window().number);
  return all.empty() ? std::vector{0U} : all;
}

void map_privately(Space& space, const FileSystem& disk, FileRef file, std::uint64_t offset,
                   Address at, std::uint64_t size, int protection) {
  // A copy that only chmod() or chown() has made keeps the traps and the symbols of the real file.
  if (file.inode != 0 && disk.at(file.inode).origin != nullptr &&
      disk.at(file.inode).modified_ns == 0)
    file = {0, disk.at(file.inode).origin};
  // The installation of any library replaces the linker's cache, so programs get a copy of it.
  if (file.installed != nullptr && !file.installed->path.ends_with("/ld.so.cache")) {
    file.installed->watch();
    const bool is_code = (protection & PROT_EXEC) != 0;
    return space.map(at, {.end = at + size,
                          .protection = protection,
                          .path = file.installed->path,
                          .offset = offset,
                          .traps = is_code ? &replaced_instructions_in(*file.installed) : nullptr});
  }
  space.map(at, {.end = at + size, .protection = PROT_READ | PROT_WRITE});
  space.write(at, head_of(disk, file, offset, std::min(size, size_of(disk, file))));
  space.protect(at, size, protection);
}

std::vector<FileRef> files_to_load(const Machine& machine, FileRef directory, Command command) {
  if (command.words.empty()) command.words.emplace_back();
  return find_parts(machine, {directory}, command).files;
}

void load(Kernel& kernel, Machine& machine, Process& process, Thread& thread, Command command) {
  if (command.words.empty()) command.words.emplace_back();
  const std::string name = command.path.substr(command.path.rfind('/') + 1, 15);
  const Viewpoint from{process.directory, process.pid,  &machine,
                       nullptr,           process.root, &process.credentials};
  Parts parts = find_parts(machine, from, command);
  Elf& program = parts.program;
  Elf& linker = parts.linker;
  std::string command_line = joined_by_zeros(command.words);
  std::string environment = joined_by_zeros(command.environment);
  require(command_line.size() + environment.size() +
                  8 * (command.words.size() + command.environment.size()) <=
              kMostArgumentBytes,
          E2BIG);

  const Window window{free_windows(kernel, machine).front()};
  process.space = std::make_shared<Space>(
      window, window.number == 0 ? Mechanics{.shares_process = false} : kernel.mechanics);
  process.memory = ++machine.numbers_given;
  process.credentials.renew();
  process.counting_loops.clear();
  process.familiar_loops.clear();
  process.shared_loops_seen = 0;
  process.tries_addresses = false;
  process.relocations = 0;
  for (const Elf64_Phdr& segment : program.segments)
    if (segment.p_type == PT_GNU_RELRO && program.header.e_type == ET_EXEC)
      process.relocations = page_down(segment.p_vaddr);
  process.program = path_of(machine.disk, program.file);
  process.program_bytes = 0;
  for (const Elf64_Phdr& segment : program.segments)
    if (segment.p_type == PT_LOAD) process.program_bytes += segment.p_filesz;
  process.name = name;
  process.cost = &program_costs()[name + (is_client(machine.party) ? " (client)" : "")];
  process.command_line = std::move(command_line);
  process.environment = std::move(environment);
  map_elf(*process.space, machine.disk, program);
  if (linker.file) map_elf(*process.space, machine.disk, linker);
  const Elf& first = linker.file ? linker : program;
  thread.registers = {};
  thread.registers.rip = first.base + first.header.e_entry;
  thread.registers.rsp = fill_stack(*process.space, process, command, program, linker);
  draw_random_bytes(kernel, machine, *process.space);
}

}  // namespace quorate::sim::program
