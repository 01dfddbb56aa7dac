// Does a member run as an operator expects? `quorate node` as a process.
#include <doctest/doctest.h>

#include <fcntl.h>
#include <sys/file.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include <csignal>
#include <thread>

#include "core/base/instrumented.h"
#include "core/log/wal.h"
#include "sim/store/real/cluster_file.h"
#include "sim/store/real/loopback.h"
#include "sim/store/real/processes_fixture.h"
#include "sim/store/real/resp_client.h"

using namespace quorate;
using namespace quorate::cli;

namespace {

namespace fs = std::filesystem;

bool contains(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

// A folder with cluster.json for so many members, and their data folders.
class Site : public TestFolder {
 public:
  explicit Site(std::uint32_t members = 1) : ports_(members * 2) {
    for (std::uint32_t n = 1; n <= members; ++n) {
      const std::string name = node_name(NodeId(n));
      cluster.members.push_back(
          {name, ports_[n * 2 - 2].address(), ports_[n * 2 - 1].address(), "data/" + name});
      fs::create_directories(data(name));
    }
    write(text_of(cluster));
  }
  void write(const std::string& text) const { std::ofstream(config(), std::ios::binary) << text; }
  std::string config() const { return path() + "/cluster.json"; }
  std::string data(const std::string& name) const { return path() + "/data/" + name; }

  Run run(const std::string& name, const std::vector<std::string>& more = {}) const {
    std::vector<std::string> arguments{"node", "--config", config(), "--id", name};
    arguments.insert(arguments.end(), more.begin(), more.end());
    return Run(*this, arguments);
  }
  RespAnswer ask(std::initializer_list<std::string_view> words) const {
    return RespClient(cluster.members[0].clients).ask(words, test_deadline());
  }
  // Runs it, and expects nothing but one line of errors that has these words.
  void refuses(const std::string& name, const std::string& words) const {
    Run node = run(name);
    CHECK(node.code() == 2);
    CHECK(node.out() == "");
    const std::string err = node.err();
    CHECK_MESSAGE(contains(err, words), err);
    CHECK((err.starts_with("quorate: ") && std::count(err.begin(), err.end(), '\n') == 1));
  }

  ClusterFile cluster;

 private:
  std::vector<OwnPort> ports_;
};

bool serves(const Site& site) {
  try {
    return site.ask({"SET", "k", "v"}).is_ok();
  } catch (const std::exception&) {
    return false;
  }
}

// All lines have a time and the name first.
bool well_formed(const std::string& text, const std::string& name) {
  std::size_t at = 0;
  while (at < text.size()) {
    const std::string line = text.substr(at, text.find('\n', at) - at);
    if (line.size() < 26 || line[4] != '-' || line[10] != ' ' || line[19] != '.' ||
        line.substr(23, name.size() + 4) != "  " + name + ": ")
      return false;
    at += line.size() + 1;
  }
  return text.ends_with('\n');
}

}  // namespace

// ---- what keeps it from beginning

TEST_CASE("node: what is missing or wrong, is refused with its name, and the exit code is 2") {
  const Site site;
  CHECK(Run(site, {"node"}).code() == 2);
  CHECK(Run(site, {"node", "--config", site.config()}).code() == 2);
  CHECK(Run(site, {"node", "--config", site.config(), "--id", "leader", "--fact"}).code() == 2);
  Run nowhere(site, {"node", "--config", "/no/such.json", "--id", "leader"});
  CHECK(nowhere.code() == 2);
  CHECK(nowhere.err() == "quorate: /no/such.json: there is no such file\n");
  site.refuses("laeder", "cluster.json has no member \"laeder\"; did you mean \"leader\"?");
  fs::remove_all(site.data("leader"));
  site.refuses("leader", "the data folder " + site.data("leader") + ": No such file");
  site.write(R"({"members": [], "quorumm": 1})");
  site.refuses("leader", site.config() + ": /quorumm: there is no such key; did you mean");
  site.write("{");
  site.refuses("leader", site.config() + ": line 1, column ");
}

TEST_CASE("node: makes its usual folder, and says why it can't") {
  Site site;
  fs::remove_all(site.path() + "/data");
  site.cluster.members[0].data.clear();
  site.write(text_of(site.cluster));
  {
    Run node = site.run("leader");
    CHECK(comes_true([&] { return serves(site); }));
    CHECK(fs::exists(site.data("leader") + "/log"));
    node.signal(SIGTERM);
    CHECK(node.code() == 0);
  }
  fs::remove_all(site.path() + "/data");
  std::ofstream(site.path() + "/data") << "a file";
  site.refuses("leader", "the data folder " + site.data("leader") + " can't be made: Not a dir");
}

TEST_CASE("node: a port that is taken, is refused with whom it was for") {
  const Site site;
  const Address address = parse_address(site.cluster.members[0].clients);
  const int yes = 1;
  const Fd other(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  ::setsockopt(other.get(), SOL_SOCKET, SO_REUSEADDR, &yes, sizeof(yes));
  REQUIRE(::bind(other.get(), address.get(), address.size) == 0);
  REQUIRE(::listen(other.get(), 1) == 0);
  site.refuses("leader", "listening for clients on " + address.text + ": Address already in use");
}

TEST_CASE("node: a folder that another process has, is refused, and that one goes on") {
  const Site site;
  Run first = site.run("leader");
  REQUIRE(first.says("serves"));
  site.refuses("leader", "is in use by another process (pid " + std::to_string(first.pid()) + ")");
  CHECK(site.ask({"SET", "k", "v"}).is_ok());
}

TEST_CASE("node: a folder whose holder is about to end, is waited for") {
  const Site site;
  Fd lock(::open((site.data("leader") + "/LOCK").c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  REQUIRE(::flock(lock.get(), LOCK_EX) == 0);
  std::thread holder([&lock] {
    ::poll(nullptr, 0, 100);
    lock.close();
  });
  Run node = site.run("leader");
  CHECK(node.says("serves"));
  holder.join();
}

TEST_CASE("node: members whose cluster files disagree, turn each other away and say why, once") {
  const Site site(2);
  Run leader = site.run("leader");
  REQUIRE(leader.says("listens"));
  ClusterFile cluster = site.cluster;
  cluster.quorum = QuorumRule::majority_of_all;
  site.write(text_of(cluster));
  Run follower = site.run("follower-1");
  CHECK(follower.says("rejected leader: its cluster file has quorum followers_majority, not "));
  const std::string why = "rejected follower-1: its cluster file has quorum majority_of_all, ";
  CHECK(leader.says(why));
  ::poll(nullptr, 0, 300);  // it dials again and again
  CHECK(leader.out().find(why) == leader.out().rfind(why));
  CHECK_FALSE(contains(leader.out(), "is connected"));
}

// ---- its life

TEST_CASE("node: SIGTERM and SIGINT, stop it cleanly, and it recovers what it was told") {
  const Site site;
  int writes = 0;
  for (const int signal : {SIGTERM, SIGINT, SIGKILL, SIGTERM}) {
    Run node = site.run("leader");
    REQUIRE(node.says("serves"));
    const std::string number = std::to_string(writes);
    CHECK(contains(node.out(), writes == 0 ? "starts with an empty log"
                                           : "starts with a log up to LSN=" + number +
                                                 ", generation " + number));
    ++writes;
    CHECK(site.ask({"SET", "k" + std::to_string(writes), "v"}).is_ok());
    CHECK(site.ask({"GET", "k1"}).text == "v");
    node.signal(signal);
    CHECK(node.code() == (signal == SIGKILL ? -1 : 0));
    CHECK(node.out().ends_with("stopped on request\n") == (signal != SIGKILL));
    CHECK(well_formed(node.out(), "leader"));
    CHECK(node.err() == "");
  }
}

TEST_CASE("node: a signal before it has begun, stops it too") {
  const Site site;
  for (int n = 0; n < 20; ++n) {
    Run node = site.run("leader");
    ::poll(nullptr, 0, n / 4);
    node.signal(SIGTERM);
    const int code = node.code();
    CHECK((code == 0 || code == -1));  // -1: it was not quorate yet, or had not looked
  }
}

TEST_CASE("node: its log, is a line for each change of state and none for a write") {
  const Site site(2);
  Run leader = site.run("leader");
  Run follower = site.run("follower-1");
  REQUIRE(leader.says("follower-1 is connected"));
  REQUIRE(follower.says("enters generation 1"));
  REQUIRE(leader.says("leader: serves"));
  const std::string before = leader.out();
  for (int n = 0; n < 20; ++n) CHECK(site.ask({"SET", "k", "v"}).is_ok());
  CHECK(leader.out() == before);
  CHECK(contains(before, "leader: listens for clients on " + site.cluster.members[0].clients +
                             " and for peers on " + site.cluster.members[0].peers));
  follower.signal(SIGTERM);
  CHECK(leader.says("leader: the connection to follower-1 is closed\n"));
  CHECK(well_formed(leader.out(), "leader"));
  CHECK(well_formed(follower.out(), "follower-1"));
}

TEST_CASE("node: every fact is asked for, and told") {
  const Site site;
  Run node = site.run("leader", {"--facts"});
  REQUIRE(node.says("serves"));
  CHECK(site.ask({"SET", "k", "v"}).is_ok());
  CHECK(node.says("leader: appended LSN=1\n"));
  CHECK(node.says("leader: answered the write of LSN=1\n"));
}

TEST_CASE("node: a torn tail, is cut and spoken of; damage within, is spoken of loudly") {
  const Site site;
  const std::string log = site.data("leader") + "/log";
  {
    Run node = site.run("leader");
    REQUIRE(node.says("serves"));
    for (const char* key : {"a", "b", "c"}) CHECK(site.ask({"SET", key, "v"}).is_ok());
    node.signal(SIGTERM);
    REQUIRE(node.code() == 0);
  }
  std::ofstream(log, std::ios::binary | std::ios::app) << "half a record";
  {
    Run node = site.run("leader");
    CHECK(node.says("leader: truncated a torn tail of 13 bytes after LSN=3\n"));
    CHECK(node.says("serves"));
    node.signal(SIGTERM);
    REQUIRE(node.code() == 0);
  }
  std::fstream damage(log, std::ios::in | std::ios::out | std::ios::binary);
  damage.seekp(90);  // in the record of "a": behind that of the generation
  damage.put('\x7f');
  damage.close();
  Run node = site.run("leader");
  CHECK(node.says("the log " + log + " is corrupted: CORRUPTION"));
}

namespace {

// A cluster with a fixed leader and at most one follower. One log breaks in its first write.
class BrokenSite : public Site {
 public:
  BrokenSite(std::uint32_t members, std::string broken) : Site(members), name_(std::move(broken)) {
    const char* const other_name = name_ == "leader" ? "follower-1" : "leader";
    const std::unique_ptr<Run> other(members > 1 ? new Run(run(other_name)) : nullptr);
    Run member = run(name_);
    REQUIRE(comes_true([&] { return serves(*this); }));
    REQUIRE(write_large().is_ok());
    member.signal(SIGTERM);
    REQUIRE(member.code() == 0);
    std::fstream(data(name_) + "/log").seekp(90).put('\x7f');
  }
  RespAnswer write_large() const { return ask({"SET", "k", std::string(20'000, 'v')}); }
  // No file of that member can grow as long as two such writes.
  static void fill_disk(const Run& member) {
    const rlimit limit{30'000, 30'000};
    REQUIRE(::prlimit(member.pid(), RLIMIT_FSIZE, &limit, nullptr) == 0);
  }
  // Starts the member once, which saves the copy.
  void save_copy() const { REQUIRE(run(name_).says("are saved in " + copy())); }
  void rescue() const {
    for (const char* file : {"/durable", "/member"}) fs::remove(data(name_) + file);
  }
  std::string copy() const { return data(name_) + "/discarded-47"; }

 private:
  std::string name_;
};

}  // namespace

TEST_CASE("node: a full disk gives up the copy of a repair, but none that may be the only one") {
  BrokenSite site(2, "follower-1");
  const std::string earlier = site.data("follower-1") + "/discarded-1";
  std::ofstream(earlier) << "of an earlier release";
  bool is_spare = true;
  SUBCASE("of this process") {}
  SUBCASE("of an earlier process") { site.save_copy(); }
  SUBCASE("from before a rescue") {
    site.save_copy();
    site.rescue();
    is_spare = false;
  }
  const Run leader = site.run("leader"), follower = site.run("follower-1");
  REQUIRE(comes_true([&] { return serves(site); }));
  CHECK(fs::exists(site.copy()));
  site.fill_disk(follower);
  site.write_large();
  REQUIRE(follower.says("the disk is full: could not write LSN="));
  CHECK(contains(follower.out(), ". " + earlier + " is kept"));
  CHECK(contains(follower.out(), "removed " + site.copy() + " to make room") == is_spare);
  CHECK(contains(follower.out(), ". " + site.copy() + " is kept") == !is_spare);
  CHECK((fs::exists(earlier) && fs::exists(site.copy()) == !is_spare));
}

TEST_CASE("node: a lone member keeps its copy when the disk is full") {
  BrokenSite site(1, "leader");
  SUBCASE("that it saves before the rescue") {
    site.save_copy();
    site.rescue();
  }
  SUBCASE("that it saves at the rescue") { site.rescue(); }
  SUBCASE("from before it has lost its mark") {
    site.save_copy();
    fs::remove(site.data("leader") + "/durable");
  }
  const Run member = site.run("leader");
  REQUIRE(member.says("serves clients"));
  site.fill_disk(member);
  CHECK(site.write_large().is_ok());
  CHECK_FALSE(site.write_large().is_ok());
  CHECK(member.says(". " + site.copy() + " is kept"));
  CHECK(fs::exists(site.copy()));
}

TEST_CASE("node: a copy stays if the cluster has started again without its records") {
  const BrokenSite site(2, "leader");
  fs::remove_all(site.data("follower-1"));
  fs::create_directory(site.data("follower-1"));
  const Run leader = site.run("leader"), follower = site.run("follower-1");
  REQUIRE(leader.says("serves clients"));
  BrokenSite::fill_disk(leader);
  CHECK(site.write_large().is_ok());
  CHECK_FALSE(site.write_large().is_ok());
  CHECK(leader.says("the disk is full"));
  CHECK(fs::exists(site.copy()));
}

TEST_CASE("node: a log that nobody can read or write, is no reason to begin") {
  const Site site;
  fs::create_directory(site.data("leader") + "/log");
  Run node = site.run("leader");
  CHECK(node.code() == 2);
  CHECK(contains(node.err(), "/log: "));
}

TEST_CASE("node: its disk fails it, and it says so and ends with exit code 3") {
  const Site site;
  const std::string out = site.path() + "/all";
  // No file may grow: so there is no room for the mark that a member must store first.
  const std::string line = "{ (ulimit -f 0; '" QUORATE_BINARY "' node --id leader --config '" +
                           site.config() + "'); echo \"code $?\"; } 2>&1 | cat >'" + out + "'";
  REQUIRE(std::system(line.c_str()) == 0);
  const std::string said = bytes_of_file(out);
  CHECK(said.ends_with("code 3\n"));
  CHECK(contains(said, site.data("leader") + "/durable can't be written: File too large (EFBIG)"));
}

TEST_CASE("node: nobody takes its output, and it serves and stops all the same") {
  const Site site;
  const std::string path = site.path() + "/pipe";
  REQUIRE(::mkfifo(path.c_str(), 0600) == 0);
  const Fd pipe(::open(path.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
  const int room = ::fcntl(pipe.get(), F_SETPIPE_SZ, 8192);
  REQUIRE(room > 0);
  Child node(QUORATE_BINARY, {"node", "--config", site.config(), "--id", "leader", "--facts"}, path,
             site.path() + "/err", -1);
  REQUIRE(comes_true([&] { return serves(site); }));
  const auto write_until_it_is_full = [&] {
    for (int n = 0; n < room / 100; ++n) CHECK(site.ask({"SET", "k", "v"}).is_ok());
  };
  write_until_it_is_full();
  std::string taken;
  const auto take = [&] {
    char some[8192];
    const ssize_t count = ::read(pipe.get(), some, sizeof(some));
    if (count > 0) taken.append(some, static_cast<std::size_t>(count));
    return count > 0;
  };
  while (take()) {
  }
  CHECK(site.ask({"SET", "k", "v"}).is_ok());
  CHECK(comes_true([&] {
    take();
    return contains(taken, " lines dropped here, as nobody read them\n");
  }));
  CHECK(well_formed(taken.substr(0, taken.rfind('\n') + 1), "leader"));
  write_until_it_is_full();
  node.signal(SIGTERM);
  CHECK(node.wait(test_deadline())->text() == "exit code 0");
}

TEST_CASE("node: a terminal that nobody reads does not hold it up") {
  const Site site;
  const Fd screen(::posix_openpt(O_RDWR | O_NOCTTY | O_CLOEXEC));
  REQUIRE((::grantpt(screen.get()) == 0 && ::unlockpt(screen.get()) == 0));
  const std::string terminal = ::ptsname(screen.get());
  Child node(QUORATE_BINARY, {"node", "--config", site.config(), "--id", "leader", "--facts"},
             terminal, terminal, -1);
  REQUIRE(comes_true([&] { return serves(site); }));
  // Some 600 bytes of log each, where a terminal keeps a few KiB.
  for (int n = 0; n < 200; ++n) REQUIRE(site.ask({"SET", "k", "v"}).is_ok());
  node.signal(SIGTERM);
  CHECK(node.wait(test_deadline())->text() == "exit code 0");
}

// A sanitizer needs more address space than there is memory.
TEST_CASE("node: it has no memory left, and says so, and that it is no bad configuration" *
          doctest::skip(kInstrumented)) {
  Site site;
  site.cluster.synced = false;
  site.write(text_of(site.cluster));
  const std::string out = site.path() + "/all";
  const std::string line = "{ (ulimit -v 100000; exec '" QUORATE_BINARY
                           "' node --id leader --config '" +
                           site.config() + "'); echo \"code $?\"; } >'" + out + "' 2>&1 &";
  REQUIRE(std::system(line.c_str()) == 0);
  REQUIRE(comes_true([&] { return serves(site); }));
  const std::string value(1 << 20, 'v');
  int written = 0;
  try {
    while (site.ask({"SET", "k", value}).is_ok()) ++written;
  } catch (const std::exception&) {
  }
  CHECK(comes_true([&] { return contains(bytes_of_file(out), "code "); }));
  const std::string said = bytes_of_file(out);
  CHECK_MESSAGE(contains(said, "quorate: leader stops: out of memory"), said);
  CHECK_MESSAGE(said.ends_with("code 3\n"), said);
  // What it has said OK to is there.
  Run again = site.run("leader");
  REQUIRE_MESSAGE(again.says("serves"), again.out());
  const std::string before = "starts with a log up to LSN=";
  const std::string log = again.out();
  CHECK(std::stoi(log.substr(log.find(before) + before.size())) > written);
}

TEST_CASE("node: a log of 80 MiB is written and recovered in less than 56 MiB" *
          doctest::skip(kInstrumented)) {
  Site site;
  site.cluster.synced = false;
  site.write(text_of(site.cluster));
  const std::string value(1 << 19, 'v');
  for (const int writes : {160, 0}) {
    Run node = site.run("leader");
    REQUIRE(node.says("serves"));
    for (int i = 0; i < writes; ++i) REQUIRE(site.ask({"SET", "large", value}).is_ok());
    CHECK((site.ask({"GET", "large"}).text == value));
    const std::string status = bytes_of_file("/proc/" + std::to_string(node.pid()) + "/status");
    CHECK(std::stoi(status.substr(status.find("VmHWM:") + 6)) < 56 * 1024);
  }
}

TEST_CASE("node: a log that fails while a follower catches up ends it with exit code 3") {
  Site site(2);
  site.write(text_of(site.cluster));
  const std::string log = site.data("leader") + "/log";
  Wal wal;
  wal.append(Generation(1), {}, 0, Op::set, "k", std::string(1000, 'v'));
  std::ofstream(log) << as_text(wal.record_bytes(Lsn(1)));
  Run leader = site.run("leader");
  {  // The leader must have written its generation before the damage.
    const Run first = site.run("follower-1");
    REQUIRE(leader.says("serves clients"));
  }
  fs::remove(site.data("follower-1") + "/log");
  fs::remove(site.data("follower-1") + "/durable");
  fs::remove(site.data("follower-1") + "/member");
  std::string message;
  SUBCASE("damaged") {
    std::fstream(log).seekp(500) << '!';
    message = " was corrupted at byte 0 while in use";
  }
  SUBCASE("unreadable") {
    fs::resize_file(log, 0);
    message = " can't be read: its disk has failed, or it was truncated. Check the disk, mount it";
  }
  const Run follower = site.run("follower-1");
  CHECK(leader.code() == 3);
  CHECK_MESSAGE(contains(leader.err(), log + message), leader.err());
}

TEST_CASE("node: standard descriptors that are closed, are none of its log's") {
  const Site site;
  const std::string log = site.data("leader") + "/log";
  const std::string node =
      "'" QUORATE_BINARY "' node --id leader --config '" + site.config() + "' <&- >&- 2>&-";
  const std::string started = node + " & echo $! >'" + site.path() + "/pid'";
  REQUIRE(std::system(started.c_str()) == 0);
  const pid_t pid = std::stoi(bytes_of_file(site.path() + "/pid"));
  CHECK(comes_true([&] { return serves(site); }));
  for (int fd = 0; fd < 3; ++fd)
    CHECK(fs::read_symlink("/proc/" + std::to_string(pid) + "/fd/" + std::to_string(fd)) ==
          "/dev/null");
  ::kill(pid, SIGTERM);
  CHECK(comes_true([&] { return site.processes() == 0; }));
  CHECK_FALSE(contains(bytes_of_file(log), "quorate: "));
}

TEST_CASE("node: a shell runs it in the background, and Ctrl-C is not meant for it") {
  const Site site;
  const std::string out = site.path() + "/all";
  const std::string line = "'" QUORATE_BINARY "' node --id leader --config '" + site.config() +
                           "' >'" + out + "' & until grep -qs serves '" + out +
                           "'; do :; done; kill -INT $!; sleep 0.2; grep -q stopped '" + out +
                           "' && exit 7; kill -TERM $!; wait $!";
  CHECK(std::system(("trap '' INT; " + line).c_str()) == 0);
  CHECK(contains(bytes_of_file(out), "stopped on request"));
}

TEST_CASE("node: its output goes nowhere, and it serves all the same") {
  const Site site;
  Child node(QUORATE_BINARY, {"node", "--config", site.config(), "--id", "leader"}, "/dev/full",
             site.path() + "/err", -1);
  CHECK(comes_true([&] { return serves(site); }));
  node.signal(SIGTERM);
  CHECK(node.wait(test_deadline())->text() == "exit code 0");
  CHECK(contains(bytes_of_file(site.path() + "/err"), "No space left"));
}
