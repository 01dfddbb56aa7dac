#include "sim/program/simulated/differences.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <tuple>

#include "sim/support/text/strings.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::program {

namespace {

using reports::Difference;
using DifferenceKind = Difference::Kind;

struct DifferenceWords {
  std::string_view before, after;  // the subject
  std::string_view remedy;
  std::string_view remedy_in_system = remedy;
};

constexpr std::string_view kDoWithout = "If the program needs that, configure it to do without.";
constexpr DifferenceWords kDifferenceWords[] = {  // by Difference::Kind
    {"The simulator lacks ", ".", "Give the programs each other's addresses instead."},
    {"Port ", " can be bound here, while Linux usually keeps it for root.",
     "If the test expects an error there, deselect it in the command."},
    {"Nothing has ever listened on port ", ", and your machine's servers are out of reach.",
     "Start the server with the tests, as in: -- sh -c 'SERVER & sleep 1; TESTS'",
     "Check the port, or add that server to the system file as a role."},
    {"", " can't be written, since its folder is read-only here.",
     "Write to the project or to /tmp instead.",
     R"(Write to {data} instead. With "project": "." the programs can write anywhere.)"},
    {"", " is missing, since /var and /run start empty here.",
     "Use a path in the project, or name that folder in a variable.",
     "Create its folder in `setup`. A power loss empties /run, so create a folder there in `run`."},
    {"The simulator lacks ", ".", kDoWithout},
    {"The simulator has denied ", ".", "Configure the program to ask for less."},
    {"", " is out of reach, since there is no network beyond the simulated machines.",
     "Use a server that the tests start, at 127.0.0.1.",
     "Use {address}, or the address of another node."},
    {"The simulator lacks ", ".", kDoWithout},
    {"The user ", " of your machine does not exist here.",
     "Run the program without a change of its user.",
     R"(Run the program without a change of its user, or give that name the id 1000 in "files".)"}};
static_assert(std::size(kDifferenceWords) == Difference::kKindWords.size());

// What ordinary programs try on their own, and do without. Each is a part of a subject.
constexpr std::string_view kRoutineProbes[] = {
    "io_uring_setup",  // libuv
    "pkey_alloc",      // V8
    "mempolicy",       // the JVM, and libnuma
    "openat2",         // Go and Rust, before openat()
    "UDP_SEGMENT",     // libraries for QUIC
    "/run/nscd",       // glibc, for each name that it looks up
    "/run/systemd",    // libsystemd
    "/run/utmp",       // getlogin()
};

// No system call tells which name a program has looked up. These are the complaints of coreutils,
// Apache, nginx, BIND, Tarantool, memcached and Python.
constexpr std::string_view kMissingUser[] = {"nvalid user",  "bad user name", "getpwnam",
                                             "' unknown",    "nknown user",   "o such user",
                                             "find the user"};

// What stands before the name in those. In a locale with UTF-8, coreutils uses curved quotes.
constexpr const char* kBeforeUser[] = {"'", "\"", "\xe2\x80\x98", "user ", "user: ", "name "};

bool is_routine_probe(const std::string& subject) {
  return std::ranges::any_of(kRoutineProbes,
                             [&](std::string_view part) { return subject.contains(part); });
}

class DifferenceList {
 public:
  DifferenceList(const Gaps& gaps, const FailureContext& failure) : gaps_(gaps), failure_(failure) {
    add_calls();
    add_files();
    add_addresses();
    add_user();
  }

  reports::Differences ordered() {
    std::ranges::stable_sort(entries_, {}, [](const Entry& one) {
      return std::tuple(one.difference.kind != DifferenceKind::group_traffic,
                        -int{one.is_named} - int{one.difference.is_open}, one.difference.kind);
    });
    reports::Differences all;
    for (const Entry& one : entries_) all.push_back(one.difference);
    return all;
  }

 private:
  struct Entry {
    Difference difference;
    bool is_named = false;  // by the programs' output
  };

  bool names(std::string_view text) const {
    return failure_.has_printed && failure_.has_printed(text);
  }

  void add(DifferenceKind kind, const std::string& subject, bool is_named) {
    constexpr std::size_t kLongestSubject = 200;
    // A folder that `setup` has made in /run is missed only after a power loss.
    const bool is_open = gaps_.is_open(subject) || (is_named && subject.starts_with("/run/") &&
                                                    gaps_.lost_paths.contains(subject));
    if (is_routine_probe(subject) && !is_open &&
        !(kind == DifferenceKind::refused_call && is_named))
      return;
    const DifferenceWords& words = kDifferenceWords[static_cast<std::size_t>(kind)];
    const std::string text = std::string(words.before) + reading::shown(subject, kLongestSubject) +
                             std::string(words.after);
    const std::string remedy(failure_.has_system_file ? words.remedy_in_system : words.remedy);
    entries_.push_back({{kind, subject, text, remedy, is_open}, is_named});
  }

  void add_calls() {
    for (const std::string& call : gaps_.refused_calls())
      add(is_group_traffic(call) ? DifferenceKind::group_traffic : DifferenceKind::refused_call,
          call, names(call));
    for (const std::string& limit : gaps_.exceeded_limits)
      add(DifferenceKind::limit, limit, /*is_named=*/false);
  }

  void add_files() {
    for (const auto& [folder, path] : gaps_.read_only_paths)
      add(DifferenceKind::read_only_folder, path, names(path));
    for (const auto& [entry, path] : gaps_.paths_in_empty_folders) {
      std::error_code none;
      if (!path.empty() && (names(entry) || std::filesystem::exists(entry, none)))
        add(DifferenceKind::empty_folder, path, names(entry));
    }
    // Servers also name such files in warnings that they print at each start.
    for (const std::string& path : gaps_.missing_paths) {
      const bool is_named = names(path.starts_with("/proc/PID/") ? between(path, "PID") : path);
      if (gaps_.is_open(path) && (is_named || !failure_.has_printed))
        add(DifferenceKind::missing_file, path, is_named);
    }
  }

  void add_addresses() {
    std::set<std::uint16_t> ports;
    for (const auto& [port, machine] : gaps_.refused_ports)
      if (!gaps_.bound_ports.contains(port) && failure_.counts_connections_of(machine))
        ports.insert(port);
    for (const std::uint16_t port : ports)
      add(DifferenceKind::unserved_port, std::to_string(port), names(':' + std::to_string(port)));
    if (!failure_.has_system_file)  // a server has been given that right
      for (const std::uint16_t port : gaps_.low_ports)
        add(DifferenceKind::low_port, std::to_string(port), /*is_named=*/false);
    for (const std::string& address : gaps_.outside_addresses)
      add(DifferenceKind::outside_address, address, names(address));
  }

  // A program may say the same of its own users, so the name must be that of one of the host's.
  void add_user() {
    if (std::ranges::none_of(kMissingUser, [this](std::string_view text) { return names(text); }))
      return;
    std::ifstream accounts("/etc/passwd");
    for (std::string line; std::getline(accounts, line);) {
      const std::string user = line.substr(0, line.find(':'));
      const auto precedes_it = [&](const char* words) { return names(words + user); };
      if (user != "root" && std::ranges::any_of(kBeforeUser, precedes_it))
        return add(DifferenceKind::missing_user, user, /*is_named=*/true);
    }
  }

  const Gaps& gaps_;
  const FailureContext& failure_;
  std::vector<Entry> entries_;
};

}  // namespace

reports::Differences differences_of(const Gaps& gaps, const FailureContext& failure) {
  return DifferenceList(gaps, failure).ordered();
}

}  // namespace quorate::sim::program
