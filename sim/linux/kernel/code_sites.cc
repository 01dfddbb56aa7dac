#include "sim/linux/kernel/code_sites.h"

#include "core/base/parse_number.h"
#include "sim/harness/spec/holds.h"
#include "sim/linux/cpu/instruction_length.h"
#include "sim/linux/kernel/functions.h"
#include "sim/linux/kernel/trapped_instructions.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/words.h"

namespace quorate::sim::program {

namespace {

enum class Sharing { none, possible, atomic };

// It knows the usual moves and arithmetic. An instruction that it misjudges only changes the
// sample.
Sharing sharing_of(std::string_view instruction) {
  auto next = [&, at = std::size_t{0}]() mutable {
    return at < instruction.size() ? static_cast<std::uint8_t>(instruction[at++]) : 0;
  };
  int opcode = next();
  if (opcode == 0x66) opcode = next();
  if (opcode == 0xf0) return Sharing::atomic;    // LOCK
  if (opcode == 0xe8) return Sharing::possible;  // CALL
  const int rex = opcode >> 4 == 4 ? std::exchange(opcode, next()) : 0;
  constexpr std::string_view kLongMoves = "\x10\x11\x28\x29\xb6\xb7\xbe\xbf";
  const bool has_operand = opcode == 0x0f
                               ? kLongMoves.contains(static_cast<char>(next()))
                               : (opcode < 0x40 && (opcode & 7) < 4) || (opcode | 1) == 0xc7 ||
                                     (opcode >= 0x80 && opcode <= 0x8b) || opcode == 0xff;
  const int mod_rm = next(), mod = mod_rm >> 6;
  if (opcode == 0xff && (mod_rm >> 3 & 7) == 2) return Sharing::possible;  // an indirect CALL
  if (!has_operand || mod == 3) return Sharing::none;
  if ((opcode | 1) == 0x87) return Sharing::atomic;  // XCHG
  constexpr int kRsp = 4, kRbp = 5;
  const int base = (((mod_rm & 7) == kRsp ? next() : mod_rm) & 7) | (rex & 1) << 3;
  return base == kRsp || (base == kRbp && mod != 0) ? Sharing::none : Sharing::possible;
}

// Not a HLT or INT3 of the program's own, nor a byte that the patch of a `syscall` may need
// (cpu/call_sites.h).
bool can_be_replaced(std::string_view code, std::size_t at) {
  return code[at] != '\xf4' && code[at] != '\xcc' &&
         !code.substr(at - std::min<std::size_t>(at, 4), 13).contains("\x0f\x05");
}

std::vector<CodeSite> sites_of(const InstalledFile& file, std::vector<FunctionRange> functions,
                               Sharing least) {
  std::ranges::sort(functions, {}, [](FunctionRange one) { return std::pair(one.at, one.size); });
  const Opcodes& trapped = replaced_instructions_in(file);
  std::vector<CodeSite> sites;
  for (const Elf64_Phdr& segment : file.segments()) {
    if (segment.p_type != PT_LOAD || (segment.p_flags & PF_X) == 0) continue;
    const auto bytes = file.items<char>(segment.p_offset, segment.p_filesz);
    const std::string_view code(bytes.data(), bytes.size());
    std::size_t done = 0;
    for (const auto [address, size] : functions) {
      const std::size_t begin = address - segment.p_vaddr;
      if (!is_within(begin, size, done, code.size())) continue;
      done = begin + size;
      const std::vector<std::size_t> borders = borders_in(code.substr(begin, size));
      Sharing inherited = Sharing::possible;
      for (std::size_t nth = 0; nth + 1 < borders.size(); ++nth) {
        const std::size_t at = begin + borders[nth], offset = segment.p_offset + at;
        const Sharing own = sharing_of(code.substr(at, borders[nth + 1] - borders[nth]));
        if (std::max(own, inherited) >= least && can_be_replaced(code, at) &&
            !trapped.contains(offset) && offset <= UINT32_MAX)
          sites.push_back({static_cast<std::uint32_t>(offset), code[at]});
        inherited = own == Sharing::atomic ? own : Sharing::none;
      }
    }
  }
  return sites;
}

// Decoding etcd takes longer than a run, so all workers share the result.
std::span<const CodeSite> kept_sites(const InstalledFile& file, const std::string& key,
                                     const std::function<std::vector<CodeSite>()>& find) {
  const std::string_view bytes = file.derived(key, [&] {
    const std::vector<CodeSite> sites = find();
    const auto* const begin = reinterpret_cast<const char*>(sites.data());
    return std::string(begin, begin + sites.size() * sizeof(CodeSite));
  });
  return {reinterpret_cast<const CodeSite*>(bytes.data()), bytes.size() / sizeof(CodeSite)};
}

}  // namespace

std::span<const CodeSite> code_sites_in(const InstalledFile& file, bool only_atomic) {
  return kept_sites(file, only_atomic ? "atomic sites" : "sites", [&] {
    return sites_of(file, own_functions_of(file),
                    only_atomic ? Sharing::atomic : Sharing::possible);
  });
}

std::string name_of_site(const std::string& path, std::uint64_t offset) {
  return without_folder(path) + '+' + reports::hex_offset(offset);
}

std::optional<CodeSite> site_named(const InstalledFile& file, const std::string& name,
                                   std::uint64_t noise) {
  const std::size_t plus = name.rfind("+0x");
  if (plus == name.npos) {
    const bool is_any = name.ends_with(kAnyInstruction);
    const std::string function =
        name.substr(0, name.size() - (is_any ? kAnyInstruction.size() : 0));
    const auto sites = kept_sites(file, "sites of " + function, [&] {
      return sites_of(file, functions_named(file, function), Sharing::possible);
    });
    return sites.empty() ? std::nullopt : std::optional(sites[is_any ? noise % sites.size() : 0]);
  }
  const std::uint32_t offset = parse_number<std::uint32_t>(name.substr(plus + 3), 16).value_or(0);
  if (name != name_of_site(file.path, offset)) return {};
  const auto all = code_sites_in(file, false);
  const auto at = std::ranges::lower_bound(all, offset, {}, [](CodeSite of) { return of.offset; });
  return at != all.end() && at->offset == offset ? std::optional(*at) : std::nullopt;
}

}  // namespace quorate::sim::program
