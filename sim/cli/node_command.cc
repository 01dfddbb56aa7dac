// quorate node --config cluster.json --id NAME [--rejoin] [--facts]
#include <poll.h>
#include <unistd.h>

#include <ctime>
#include <memory>
#include <new>
#include <utility>

#include "core/posix/discarded_bytes.h"
#include "core/posix/member.h"
#include "core/posix/monotonic_clock.h"
#include "core/posix/posix_error.h"
#include "core/posix/process.h"
#include "sim/cli/commands.h"
#include "sim/harness/commands/cli.h"
#include "sim/store/real/cluster_file.h"
#include "sim/store/real/fact_file.h"
#include "sim/store/real/line_output.h"
#include "sim/store/real/node_log.h"

namespace quorate::cli {

namespace {

constexpr Duration kGrace = milliseconds(500);  // for who has our folder or port and is ending
constexpr int kRetryMs = 20;

struct NodeArguments {
  std::string config;
  std::string id;
  bool rejoin = false;
  bool facts = false;
  // What a parent that runs a cluster asks of its children (local_cluster.h).
  int facts_fd = -1;
  bool few_facts = false;
  std::int64_t stands_after_us = 0;
};

// "2026-11-22 03:28:10.123", by the clock on the wall.
std::string local_time() {
  timespec now{};
  clock_gettime(CLOCK_REALTIME, &now);
  tm parts{};
  localtime_r(&now.tv_sec, &parts);
  char day[32];
  strftime(day, sizeof(day), "%Y-%m-%d %H:%M:%S", &parts);
  const std::string ms = std::to_string(now.tv_nsec / 1'000'000);
  return std::string(day) + '.' + std::string(3 - ms.size(), '0') + ms;
}

// What the node says, to its operator and to its parent.
class Voice {
 public:
  Voice(const NodeArguments& options, const NodeConfig& node, std::string folder)
      : name_(options.id),
        folder_(std::move(folder)),
        id_(node.id),
        log_(options.facts ? NodeLog::Shows::every_fact : NodeLog::Shows::changes, node.profile,
             node.members, node.id, node.write_timeout),
        few_facts_(options.few_facts),
        facts_(options.facts_fd) {}

  void say(const std::string& sentence) {
    // A log that can't be written is no reason to stop serving.
    log_output_.say(local_time() + "  " + name_ + ": ", sentence);
  }
  void tell(const Fact& fact) {
    if (!few_facts_ || is_change_of_state(fact.kind)) facts_.add({id_, moment(), fact});
    if (fact.kind == FactKind::damage_found) return;  // a notice says it, with the file's name
    std::string sentence = log_.sentence(fact, log_.needs_time(fact) ? moment() : Time());
    if (fact.kind == FactKind::disk_refused && !sentence.empty())
      for (const std::string& path : list_discarded(folder_))
        sentence += ". " + path +
                    " is kept, since it may be the only copy of its records: move it " +
                    "to another disk";
    say_any(sentence);
  }
  void stood_still(Duration span, bool was_busy) {
    say(log_.stood_still(span, was_busy, moment()));
  }
  // At the end of each turn.
  void flush() {
    say_any(log_.lasting(moment()));
    facts_.flush();
  }

 private:
  void say_any(const std::string& sentence) {
    if (!sentence.empty()) say(sentence);
  }

  std::string name_;
  std::string folder_;
  NodeId id_;
  NodeLog log_;
  bool few_facts_;
  FactWriter facts_;
  LineOutput log_output_{STDOUT_FILENO};
};

std::unique_ptr<Member> begin(const MemberConfig& config, Voice& voice) {
  const MemberEars ears{
      [&voice](const Fact& fact) { voice.tell(fact); },
      [&voice](const std::string& notice) { voice.say(notice); },
      [&voice](Duration span, bool was_busy) { voice.stood_still(span, was_busy); }};
  const Time give_up = moment() + kGrace;
  for (;;) {
    try {
      return std::make_unique<Member>(config, ears);
    } catch (const InUseError& error) {
      if (interrupted() || moment() >= give_up) throw BadInput(error.what());
    } catch (const DiskError&) {
      throw;
    } catch (const PosixError& error) {
      throw BadInput(error.what());
    }
    ::poll(nullptr, 0, kRetryMs);
  }
}

int failed(Voice& voice, const std::string& why) {
  voice.say(why);
  voice.flush();
  LineOutput(STDERR_FILENO).say("quorate: ", why);
  return kOurBug;
}

// Until it is stopped, or its disk fails it. Returns the exit code.
int serve(const MemberConfig& config, Voice& voice, std::unique_ptr<Member>& member) {
  member = begin(config, voice);
  stop_on_signals(member->stop_fd());
  if (interrupted()) member->stop();  // it came before there was anybody to tell
  const MemberConfig::Place& place = config.places[config.node.id.value() - 1];
  const auto either = [](const std::string& listens, const std::string& found) {
    return listens.empty() ? found : listens;
  };
  voice.say("listens for clients on " + either(place.listen_clients, place.clients) +
            " and for peers on " + either(place.listen_peers, place.peers));
  voice.flush();
  while (member->turn()) voice.flush();
  stop_on_signals(-1);  // a second signal changes nothing
  if (member->halted()) return failed(voice, member->why_halted());
  voice.flush();
  voice.say("stopped on request");
  return kFine;
}

int run_node(const NodeArguments& options) {
  catch_interrupts();
  const ClusterFile cluster = read_cluster_file(options.config);
  MemberConfig config = member_config(cluster, options.id);
  make_usual_folder(cluster, options.id);
  config.node.stands_after = microseconds(options.stands_after_us);
  config.rejoins = options.rejoin;
  Voice voice(options, config.node, config.folder);
  exit_on_read_error("quorate: the log " + config.folder +
                         "/log can't be read: its disk has failed, or it was truncated" +
                         kUnreadableLogRemedy,
                     kOurBug);
  std::unique_ptr<Member> member;
  try {
    return serve(config, voice, member);
  } catch (const DiskError& error) {
    return failed(voice, error.what());
  } catch (const std::bad_alloc&) {
    stop_on_signals(-1);
    member.reset();  // whose memory is needed to say so
    return failed(
        voice,
        options.id + " stops: out of memory. Its log is intact; restart it with more memory");
  }
}

}  // namespace

void add_node(Program& program) {
  Command& command = program.add("node", "Run one member of a cluster on real sockets");
  auto& options = command.calls<NodeArguments>(run_node);
  command
      .add("--config FILE", &options.config,
           "the cluster file: the members, their addresses and folders")
      .required();
  command
      .add("--id NAME", &options.id,
           "the name of this member: leader, follower-1, ..., or node-1, ...")
      .required();
  command.add("--rejoin", &options.rejoin,
              "its empty folder replaces a lost one: recover the log from the other members");
  command.add("--facts", &options.facts, "print every event, not only changes of state");
  command.add("--facts-fd", &options.facts_fd, "for a parent").hidden();
  command.add("--few-facts", &options.few_facts, "for a parent").hidden();
  command.add("--stands-after-us", &options.stands_after_us, "for a parent").hidden();
  command.footer =
      "Any Redis client can talk to it, as in redis-cli -p PORT SET key value.\n"
      "In the manual, store/cluster.md has the keys of the cluster file, and\n"
      "store/clients.md has the commands.\n"
      "\n"
      "SIGTERM, SIGINT and SIGHUP stop it.\n"
      "Exit codes: 0 stopped by a signal; 2 it can't start (a bad configuration, a\n"
      "port that is taken, a folder that is missing or in use); 3 its disk has failed\n"
      "(repair the disk and start it again), or it has no memory left.";
}

}  // namespace quorate::cli
