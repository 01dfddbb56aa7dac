// The clients of programs. Each has a machine of its own, and one request at a time.
//
// They differ by the seed: some are on one node's side of every partition, some give up early, and
// some stay idle on their connection for a long time. They also make the checks of the promises
// `keeps_writes` and `answers_within_ms`.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <set>
#include <vector>

#include "sim/check/checker.h"
#include "sim/client/client_group.h"
#include "sim/program/asker.h"

namespace quorate::sim::program {

inline constexpr About kKeepsWrites{"always_keeps_writes", "", kAnyLeader,
                                    "each confirmed write can be read when the faults are over"};
inline constexpr About kAnswersInTime{"always_answers_in_time", "", kAnyLeader,
                                      "nodes that are well answer within `answers_within_ms`"};

class ProgramClients final : public ClientGroup {
 public:
  // Before begin(). All must stay until the run is over.
  void join(RunSurroundings& around, Checker& checker, const Scenario& scenario);
  void begin(World& world, const ClientsSettings& settings,
             std::initializer_list<ClientListener*> listeners) override;
  void happened(const Happening& event) override;
  // That client's machine has had a turn.
  void look(Party machine);
  // Its program has ended by itself. Before look(). Throws CannotRun if it will never work.
  void has_ended(Party machine, const Exit& exit);
  // Whether the nodes are working against a limit of time, so that none must be skipped.
  bool is_timed() const;
  // How often their programs have ended with an error, by their last words.
  const std::map<std::string, std::uint64_t>& failures() const { return failures_; }
  bool has_confirmed_write() const { return is_ready_; }
  // Since when requests have failed, and none has succeeded. Time::never(): the last one has.
  Time failing_since() const { return failing_since_; }

  bool all_done() const override;
  bool draw_writes() const override {
    return settings_.writes > 0 && settings_.workload->reads_percent < 100;
  }
  void write_once_more() override;
  bool ask_at_end() override;

 private:
  enum class Phase : std::uint8_t { resting, asking, pausing, done };
  struct Client {
    std::uint32_t number = 0;
    Script script;
    std::unique_ptr<Asker> asker;
    Request request;
    std::uint32_t request_number = 0;  // among those of all clients
    Phase phase = Phase::resting;
    Time wakes_at = Time::never();  // other alarms are stale
    Time tried_at;
    Duration patience;           // with one try; see patience_now()
    std::uint32_t timeouts = 0;  // in a row, since the faults are over
    bool idles = false;
    bool has_own_key = false;  // its request is the only write of that key
    std::string last_exit;     // in words, if its program has ended during this try
    std::uint64_t draws = 0;
  };
  // A key to be read at the end.
  struct FinalRead {
    std::string key;
    std::string value = {};  // of its one confirmed write; empty: any answer will do here
    Time at = {};
    std::uint32_t request_number = 0;
  };
  // The final reads, by the first client.
  struct Audit {
    Time overdue_at;
    bool is_denied = false;  // a node has answered without the write that it reads now
  };

  const System& system() const { return around_->testbed.system; }
  Duration failover() const { return milliseconds(system().failover_ms); }
  // Whether a bad answer is taken for a slip of the user's client: no fault can be its cause.
  bool is_on_trial() const {
    return reads_at_end_ && !system().client.words.empty() && patient_from_ == Time();
  }
  std::uint64_t draw(Client& client, std::uint64_t bound) const;
  void wake(Client& client, Phase phase, Duration after);
  Duration patience_now(const Client& client) const;
  void take_next(Client& client);
  void try_once(Client& client);
  void hear(Client& client, const Reply& reply);
  void end(Client& client, const Reply& reply);
  void move_on(Client& client);
  void check_answer_time(const Client& client);
  bool audit(Client& client, const Reply& reply);
  bool audit_any(const Client& client, const Reply& reply);
  void check_value(const Request& request, const Reply& reply);
  // `requests`: their numbers, for the story.
  void violate(const About& check, std::string sentence, std::vector<std::uint32_t> requests);

  RunSurroundings* around_ = nullptr;
  Checker* checker_ = nullptr;
  Duration recover_within_;
  World* world_ = nullptr;
  ClientsSettings settings_;
  std::vector<ClientListener*> listeners_;
  std::vector<Client> clients_;
  bool reads_at_end_ = false;
  std::set<std::pair<std::string, std::string>> written_;  // on trial: keys and values
  bool is_ready_ = false;                                  // a write has been confirmed
  bool has_abandoned_ = false;  // a request, since the last such write: a node may be busy with it
  Time failing_since_ = Time::never();
  std::uint32_t requests_begun_ = 0;
  std::uint64_t keys_written_ = 0;
  std::deque<FinalRead> unread_;
  std::optional<Audit> audit_;
  std::map<std::string, std::uint64_t> failures_;
};

}  // namespace quorate::sim::program
