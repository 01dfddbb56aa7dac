#include "sim/program/reproduce/script_steps.h"

#include <sys/wait.h>

#include <sstream>

#include "reports/model/liveness.h"
#include "reports/model/sweep_result.h"
#include "sim/harness/workload/jobs.h"
#include "sim/linux/calls/table.h"
#include "sim/linux/host/host_files.h"
#include "sim/linux/interface/machine_paths.h"
#include "sim/program/cluster/own_checks.h"
#include "sim/program/reproduce/request_steps.h"
#include "sim/program/reproduce/shell_text.h"

namespace quorate::sim::program {

namespace {

using Life = RecordedRun::Life;
using Try = RecordedRun::Try;
using RecordedCall = RecordedRun::Call;

// The copy of `test`, or the `finally`, whose end is the failure.
const RecordedRun::Command* failed_check_of(const PlainRun& run) {
  const Violated& violated = *run.result.violated();
  if (violated.check != kTestPasses.name && violated.check != kFinallyPasses.name) return nullptr;
  for (const RecordedRun::Command& one : run.recorded.commands)
    if (one.exit && one.exit->status != 0 && one.exit->at == violated.at) return &one;
  return nullptr;
}

std::string status_in_shell(int status) {
  return std::to_string(WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status));
}

// A client program also answers if the server has gone.
bool has_no_answer(const RecordedRun& recorded, const Try& one) {
  const auto is_within = [&one](Time at) { return one.began <= at && at <= one.ended; };
  return one.answer.empty() || one.turns.empty() ||
         (one.end != TryEnd::succeeded &&
          std::ranges::any_of(recorded.lives, is_within, &Life::ended));
}

// Whether the answers alone show the failure. A script measures no times, knows nothing of a
// scenario's `expect`, and can't tell a read without an answer from one that it has sent too soon.
bool has_wrong_answer(const PlainRun& run) {
  const std::string& check = run.result.violated()->check;
  const std::vector<const Try*> named = named_tries(run);
  return !named.empty() && check != "always_answers_in_time" && !reports::is_expectation(check) &&
         std::ranges::none_of(named, [&run](const Try* one) {
           return !one->asked.is_write() && has_no_answer(run.recorded, *one);
         });
}

// Whether it is a read whose HTTP status alone would make it a success.
bool has_status_of_success(const System& system, const Try& one) {
  const auto is_its_own = [&one](std::int64_t status) {
    return one.answer.starts_with(std::to_string(status));
  };
  return !one.asked.is_write() &&
         (one.answer.starts_with('2') ||
          std::ranges::any_of(system.http_client().statuses.missing, is_its_own));
}

class StepWriter {
 public:
  StepWriter(const PlainRun& run, const ScriptWay& way)
      : run_(run), system_(run.system), recorded_(run.recorded), way_(way), shell_(system_) {}

  ScriptSteps write() {
    choose_disk();
    for (const SystemCommand& command : system_.nodes.front().setup)
      add("run " + std::string(kDataOfScript) + ' ' + shell_.command(command) + " || exit 2");
    if (!steps_.disk.empty()) add("sync -f " + steps_.disk);
    for (const Life& life : recorded_.lives) write_life(life);
    write_verdict();
    return steps_;
  }

 private:
  // A request or a command.
  struct Item {
    Time at;  // its place among the others
    std::uint64_t calls_before = 0;
    std::string line;
    bool is_open = false;  // it has no answer in this life
    bool is_needed = false;
    bool is_judged = false;     // the verdict depends on its answer
    bool is_read = false;       // on whose answer nothing depends
    bool tests_client = false;  // without an answer, the script can't go on
  };
  // A fault at a call.
  struct Strike {
    const RecordedCall* call = nullptr;
    std::string effect;  // in strace's words
    bool is_hold = false;
    bool repeats = false;  // for as long as this life lasts
  };

  void add(const std::string& line) {
    steps_.lines.push_back(line);
    steps_.functions.insert(line.substr(0, line.find(' ')));
  }

  const Life* next_of(const Life& life) const {
    return &life == &recorded_.lives.back() ? nullptr : &life + 1;
  }
  bool is_in(const Life& life, const RecordedCall& call) const {
    return call.serial >= life.calls_before &&
           (next_of(life) == nullptr || call.serial < next_of(life)->calls_before);
  }
  // What has begun before a start, and is answered after it, belongs to the new life.
  const Life& life_at(Time at) const {
    const Life* found = &recorded_.lives.front();
    for (const Life& life : recorded_.lives) found = life.began < at ? &life : found;
    return *found;
  }

  // ---- what works without any fault

  // Of a client program, which may lack something on another machine.
  const Try* first_answered_try() const {
    const Life& life = recorded_.lives.front();
    const std::vector<Strike> strikes = strikes_in(life);
    const Time end = strikes.empty() ? life.ended : strikes.front().call->at;
    for (const Try* const one : tries_)
      if (one->end == TryEnd::succeeded && one->answered_at() < end)
        return system_.has_client_program() ? one : nullptr;
    return nullptr;
  }

  bool serves_at_first() const {
    const Life& life = recorded_.lives.front();
    const auto is_served = [&life](const Try& one) {
      return one.end == TryEnd::succeeded && one.answered_at() <= life.ended;
    };
    return life.is_from_warm_up || std::ranges::any_of(recorded_.tries, is_served) ||
           (!life.exit && strikes_in(life).empty());
  }

  // ---- requests and commands

  std::string request_words(const Request& request) const {
    if (system_.speaks_http())
      return (request.is_write() ? "write " : "read ") +
             shell_.word(system_.has_jobs() ? workload::Jobs::submitted_by(request.value)
                                            : request.key) +
             (request.is_write() ? ' ' + shell_.word(request.value) : "");
    std::istringstream in(system_.speaks_resp() ? text_of(request) : line_of(request));
    std::string words;
    for (std::string word; std::getline(in, word, ' ');)
      words += (words.empty() ? "" : " ") + shell_.word(word);
    return words;
  }

  // Of a refusal only the first word counts, and of HTTP only the status and the value.
  std::string answer_pattern(const Try& one) const {
    const std::string first_word = one.answer.substr(0, one.answer.find(' '));
    // `ask` puts "error" before an answer that has an error, or lacks an expected body. After the
    // status of a success, only that word shows the failure.
    if (one.end != TryEnd::succeeded && system_.speaks_http())
      return (has_status_of_success(system_, one) ? "'error '" : "'?(error )'") +
             shell_.pattern(first_word) + "'*'";
    if (one.end != TryEnd::succeeded || (system_.speaks_http() && one.asked.is_write()) ||
        (system_.speaks_http() && !first_word.starts_with('2')))
      return shell_.pattern(first_word) + "'*'";
    if (!system_.speaks_http() || system_.http_client().value_path.empty() || system_.has_jobs())
      return shell_.pattern(one.answer);
    const auto with = [this](const std::string& value) {
      return "'*'" + shell_.pattern('"' + value + '"') + "'*'";
    };
    if (!one.value.empty()) return '2' + with(one.value);
    std::string any_value;
    for (const Try* const other : tries_)
      if (other->asked.is_write() && other->asked.key == one.asked.key)
        any_value += (any_value.empty() ? "" : "'|'") + with(other->asked.value);
    return "'2!('" + any_value + "')'";
  }

  // Each register has a history of its own. Of any other workload all answers may be a part of the
  // contradiction, so fewer could make a sound history look like it.
  bool is_judged(const Try& one) const {
    if (run_.result.violated()->requests.empty()) return false;
    return !system_.has_registers() || std::ranges::any_of(recorded_.tries, [&](const Try& other) {
      return other.asked.key == one.asked.key && is_in_failure(run_, other);
    });
  }

  // Whether the failure needs this very answer. The earlier tries of a read have shown nothing.
  bool needs_answer(const Try& one) const {
    return is_judged(one) && !has_no_answer(recorded_, one) &&
           (one.end == TryEnd::succeeded || std::ranges::contains(named_, &one) ||
            (one.asked.is_write() && is_in_failure(run_, one)));
  }

  // A refused write may succeed in a script. Unless its value is unique, as a delete's is not, that
  // could explain the wrong answer.
  bool must_fail_again(const Try& one) const {
    return is_judged(one) && !has_no_answer(recorded_, one) && one.asked.is_write() &&
           one.asked.op != OperationKind::set;
  }

  // The order of the writes in a cycle may follow from any later read.
  Time end_of_judged_requests() const {
    if (!run_.result.violated()->cycle.empty()) return recorded_.tries.back().began;
    Time end = run_.result.violated()->requests.empty() ? Time::never() : Time();
    for (const Try& one : recorded_.tries)
      if (is_in_failure(run_, one)) end = std::max(end, one.began);
    return end;
  }

  void add_requests(const Life& life, std::vector<Item>& to) const {
    const Time end = end_of_judged_requests();
    const std::string& check = run_.result.violated()->check;
    const bool may_lag = check == "always_keeps_writes" || reports::is_liveness_check(check);
    bool has_waited = false;
    for (const Try* const one : tries_) {
      if (one->turns.empty()) continue;
      const bool is_open = has_no_answer(recorded_, *one), is_needed = needs_answer(*one);
      const Time at = is_open ? one->turns.front() : one->answered_at();
      if (&life_at(at) != &life || (at > life.ended && is_open) || one->began > end ||
          (one->asked.is_final && !is_needed && end != Time::never()))
        continue;
      const bool is_seen = is_needed || must_fail_again(*one);
      // A server that is still recovering may refuse a read.
      const bool may_change = (may_lag && one->asked.is_final) ||
                              (!one->asked.is_write() && one->end != TryEnd::succeeded);
      const bool waits = is_seen && may_change && !std::exchange(has_waited, true);
      const std::string verb =
          is_seen ? (waits ? "stays " : "seen ") + answer_pattern(*one) : "ask";
      const bool may_be_fatal = next_of(life) == nullptr && is_open && end == Time::never();
      to.push_back({at, one->calls_before, verb + ' ' + request_words(one->asked), is_open,
                    is_needed || may_be_fatal, is_seen, !is_seen && !one->asked.is_write()});
      if (one == first_answered_) to.back().is_needed = to.back().tests_client = true;
    }
  }

  void add_commands(const Life& life, std::vector<Item>& to) const {
    for (const RecordedRun::Command& one : recorded_.commands) {
      if (&life_at(one.began) != &life || &one == failed_check_of(run_)) continue;
      const bool is_open = !one.exit || one.exit->at > life.ended;
      const std::string folder(is_client(one.machine) ? "/run/client" : kDataOfScript);
      if (one.began <= life.ended)
        to.push_back({one.began, one.calls_before,
                      "run " + folder + ' ' + shell_.command(one.command), is_open,
                      is_open || !is_client(one.machine)});
    }
  }

  // ---- faults

  std::vector<Strike> strikes_in(const Life& life) const {
    std::vector<Strike> all;
    for (const RecordedRun::FailedCall& call : recorded_.failed_calls)
      if (is_in(life, call))
        all.push_back({&call, call.error == CallError::eio ? "error=EIO" : "error=ENOSPC"});
    const auto is_own = [&](const RecordedCall& call) { return is_in(life, call); };
    if (const auto full = std::ranges::find_if(recorded_.refusals, is_own);
        full != recorded_.refusals.end())
      all.push_back({&*full, "error=ENOSPC", /*is_hold=*/false, /*repeats=*/true});
    const RecordedCall* last = nullptr;
    for (const RecordedCall& call : recorded_.calls) {
      if (!is_own(call) || !call.what.is_on_file()) continue;
      if (call.result >= 0) last = &call;
      if (call.result == -EIO &&
          !std::ranges::contains(recorded_.failed_calls, call.serial, &RecordedCall::serial))
        all.push_back({&call, "error=EIO"});
    }
    std::ranges::sort(all, {}, [](const Strike& one) { return one.call->serial; });
    if (way_.holds_last_call && last != nullptr && is_cut_short(life, *last) &&
        (all.empty() || all.back().call->serial < last->serial))
      all.push_back({last, "delay_exit=60s", /*is_hold=*/true});
    return all;
  }

  // Whether a crash has come before the work of that call was done. An answer shows that it was,
  // unless that is to a read which does not matter, or while a write is under way.
  bool is_cut_short(const Life& life, const RecordedCall& last) const {
    if (life.ended == Time::never() || life.ending != Life::Ending::kill) return false;
    bool has_read = false, is_writing = false;
    for (const Try& one : recorded_.tries) {
      if (one.turns.empty() || one.began > life.ended || one.ended < last.at) continue;
      const bool is_answered = !has_no_answer(recorded_, one) && one.answered_at() >= last.at &&
                               one.answered_at() <= life.ended;
      if (is_answered && one.asked.is_write()) return false;
      has_read = has_read || (is_answered && is_judged(one));
      is_writing = is_writing || (one.asked.is_write() && has_no_answer(recorded_, one) &&
                                  &life_at(one.turns.front()) == &life);
    }
    return is_writing || !has_read;
  }

  // strace has one list of files for all strikes, and counts the calls of each thread.
  void add_aim(std::span<const Strike> strikes, std::uint64_t from) {
    std::set<std::string> files;
    std::string calls, effects;
    for (const Strike& strike : strikes)
      if (way_.names_files || !strike.call->what.is_sync()) files.insert(strike.call->file);
    for (const Strike& strike : strikes) {
      const RecordedCall& aim = *strike.call;
      const auto is_alike = [&](const RecordedCall& call) {
        return call.serial >= from && call.serial <= aim.serial && call.thread == aim.thread &&
               call.what.number == aim.what.number && (files.empty() || files.contains(call.file));
      };
      const auto nth = std::ranges::count_if(recorded_.calls, is_alike) +
                       std::ranges::count_if(recorded_.opens, is_alike) +
                       (strike.is_hold && way_.holds_later && first_answered_ != nullptr ? 1 : 0);
      const std::string name = name_of_call(aim.what.number);
      calls += (calls.empty() ? "" : ",") + name;
      effects += " -e inject=" + name + ':' + strike.effect +
                 ":when=" + std::to_string(std::max<std::ptrdiff_t>(nth, 1)) +
                 (strike.repeats ? "+" : "");
    }
    std::string line = "aim -e " + calls + effects;
    for (const std::string& file : files) line += " -P " + shell_.word(file);
    add(line);
    aimed_ = strikes.size();
  }

  // Those that one strace can be aimed at, so that no time passes between them.
  std::span<const Strike> first_together(std::span<const Strike> strikes) const {
    std::set<long> numbers;
    for (const Strike& strike : strikes) numbers.insert(strike.call->what.number);
    const bool are_together =
        way_.counts_from_start && way_.names_files && numbers.size() == strikes.size();
    return are_together ? strikes : strikes.first(1);
  }

  void add_struck(const Strike& strike) {
    add("struck " + name_of_call(strike.call->what.number));
    if (--aimed_ == 0 && !strike.is_hold && !strike.repeats) add("pkill -KILL -x strace");
    counted_from_ = strike.call->serial + 1;
  }

  // ---- lives

  // The place of the last one that has begun before the call; -1: none has.
  static std::ptrdiff_t last_before(const std::vector<Item>& items, const Strike& strike) {
    std::ptrdiff_t found = -1;
    for (std::ptrdiff_t nth = 0; nth < std::ssize(items); ++nth)
      if (items[nth].calls_before <= strike.call->serial) found = nth;
    return found;
  }

  std::vector<Item> items_in(const Life& life, const std::vector<Strike>& strikes) const {
    std::vector<Item> items;
    add_requests(life, items);
    add_commands(life, items);
    std::ranges::stable_sort(items, {}, &Item::at);
    for (const Strike& strike : strikes)
      if (const std::ptrdiff_t nth = last_before(items, strike); nth >= 0)
        items[nth].is_needed = true;
    if (!items.empty() && run_.result.violated()->requests.empty()) items.back().is_needed = true;
    if (!way_.asks_all) std::erase_if(items, [](const Item& item) { return !item.is_needed; });
    return items;
  }

  void add_item(const Item& item, bool in_background) {
    add(item.line + (in_background ? " & pending=$!" : ""));
    has_pending_ = has_pending_ || in_background;
    if (item.tests_client && !in_background) add(R"([ "$answer" ] || broken)");
  }

  void add_first_steps() {
    const System::Node& node = system_.nodes.front();
    std::vector<SystemCommand> steps = node.init;
    if (node.ready) steps.push_back(*node.ready);
    steps.insert(steps.end(), system_.last_init.begin(), system_.last_init.end());
    for (const SystemCommand& command : steps)
      add("await 30 run " + std::string(kDataOfScript) + ' ' + shell_.command(command) +
          " || exit 2");
    if (!steps.empty()) steps_.functions.insert("run");
    if (system_.warm_up_ms > 0) add("sleep " + std::to_string((system_.warm_up_ms + 999) / 1000));
    if (!steps_.disk.empty()) add("sync -f " + steps_.disk);
  }

  // The checks at the end begin only then.
  void add_last_ready() {
    const std::optional<SystemCommand>& ready = system_.nodes.front().ready;
    if (!ready || fatal_end_of(run_) != nullptr || is_outage(*run_.result.violated())) return;
    add("await $WAIT run " + std::string(kDataOfScript) + ' ' + shell_.command(*ready));
    steps_.awaits_recovery = true;
    steps_.functions.insert("run");
  }

  // Returns the strikes that are left, some of which may be aimed at already.
  std::span<const Strike> add_start(const Life& life, const std::vector<Item>& items,
                                    std::span<const Strike> strikes) {
    const auto is_in_start = [&] {
      return !strikes.empty() && last_before(items, strikes.front()) < 0;
    };
    if (!life.is_from_warm_up && !strikes.empty() && (is_in_start() || way_.counts_from_start))
      add_aim(first_together(strikes), life.calls_before);
    add("start");
    for (; aimed_ > 0 && is_in_start(); strikes = strikes.subspan(1)) {
      add_struck(strikes.front());
      if (strikes.front().is_hold) return {};
    }
    add(&life == &recorded_.lives.front() && serves_at_first() ? "settle || broken" : "settle");
    if (std::exchange(has_pending_, false)) add("wait $pending");
    if (life.is_from_warm_up)
      add_first_steps();
    else if (next_of(life) == nullptr)
      add_last_ready();
    return strikes;
  }

  void write_life(const Life& life) {
    const std::vector<Strike> all = strikes_in(life);
    const std::vector<Item> items = items_in(life, all);
    counted_from_ = life.calls_before;
    std::ptrdiff_t done = 0;
    const auto add_items = [&](std::ptrdiff_t end, bool is_held) {
      for (; done < end; ++done) {
        const bool waits =
            is_held && done + 1 == end && (items[done].is_open || items[done].is_read);
        add_item(items[done], waits);
      }
    };
    for (auto left = add_start(life, items, all); !left.empty(); left = left.subspan(1)) {
      const std::ptrdiff_t last = last_before(items, left.front());
      if (!way_.counts_from_start && last >= done) {
        add_items(last, /*is_held=*/false);
        counted_from_ = items[last].calls_before;
      }
      if (aimed_ == 0) add_aim(first_together(left), counted_from_), add("attach");
      add_items(last + 1, left[aimed_ - 1].is_hold);
      add_struck(left.front());
    }
    const bool is_held = !all.empty() && all.back().is_hold;
    for (; done < std::ssize(items); ++done)
      if (!is_held || items[done].is_judged) add_item(items[done], /*in_background=*/false);
    add_end(life);
  }

  void add_end(const Life& life) {
    for (const RecordedRun::Change& change : recorded_.changes)
      if (change.kind == RecordedRun::Change::Kind::lost_process && &life_at(change.at) == &life)
        add("kill_one " + shell_.word(change.process));
    if (life.ending == Life::Ending::stop) add("stop");
    if (next_of(life) == nullptr) return;
    if (life.ending == Life::Ending::own) add("await_end");
    if (const RecordedRun::Change* const loss = recorded_.power_loss_after(life))
      add_power_loss(loss->harmed);
    else
      add("crash");
  }

  // ---- power losses

  void choose_disk() {
    const auto has = [](const std::string& folder, const RecordedRun::Change& loss) {
      return std::ranges::any_of(
          loss.harmed, [&](const HarmedFile& file) { return file.path.starts_with(folder + '/'); });
    };
    for (const RecordedRun::Change& loss : recorded_.changes) {
      if (loss.kind != RecordedRun::Change::Kind::power_loss) continue;
      if (steps_.disk.empty()) steps_.disk = kDataOfScript;
      for (const std::string folder : {"/var/log", "/var/tmp", "/var/lib"}) {
        // A disk there would hide the project, whose changes are stored in the data folder.
        if (system_.project && (system_.project->folder + '/').starts_with(folder + '/')) continue;
        if (has(folder, loss) && !has(std::string(kDataFolder), loss)) steps_.disk = folder;
      }
    }
  }

  void add_power_loss(const HarmedFiles& harmed) {
    constexpr std::uint64_t kPageBytes = 4096;
    const auto has_survivors = [](const FaultEntry& fault) { return fault.survives_percent > 0; };
    const bool writes_back =
        std::ranges::any_of(run_.scenario.faults, has_survivors) != way_.inverts_write_back;
    std::string spared;
    std::vector<std::string> tears;
    for (const HarmedFile& file : writes_back ? harmed : HarmedFiles()) {
      spared += (system_.project ? " ! -path '*'" : " ! -path ") + shell_.word(file.path);
      if (file.kept_pages.empty()) continue;
      const std::string copy = " /run/cached." + std::to_string(tears.size() + 1);
      add("cp " + shell_.word(file.path) + copy);
      tears.push_back("keep_pages " + shell_.word(file.path) + copy);
      for (const std::uint64_t offset : file.kept_pages)
        tears.back() += ' ' + std::to_string(offset / kPageBytes);
    }
    if (writes_back) add("write_back" + spared);
    add("lose_power");
    for (const std::string& line : tears) add(line);
  }

  // ---- the verdict

  std::string has_line(const std::string& words, const std::string& files) const {
    // steady_part() avoids each word that has a digit.
    std::string marked = system_.all_secrets.values.hidden_in(words);
    for (std::size_t at = 0; (at = marked.find("{secret:", at)) != marked.npos;) marked[at] = '0';
    const std::string part = marked == words ? words : steady_part(marked, {words});
    return part.empty() ? "" : " && grep -qF -- " + shell_.word(part) + ' ' + files;
  }

  // A program that has exited fails in another way, or refuses to start on purpose.
  std::string outage_verdict() {
    const LogLines& alarms = recorded_.alarms;
    steps_.functions.insert("seen");
    steps_.awaits_recovery = true;
    return "! await $WAIT seen '" + success_pattern(system_) + "' " +
           request_words(recorded_.tries.back().asked) +
           " >/dev/null && ! has_failed && ! is_gone" +
           has_line(alarms.empty() ? "" : steady_part(alarms[0], alarms), "/run/log.*");
  }

  // After a SIGTERM it is no failure that the processes have gone.
  void write_verdict_on(const RecordedRun::End& end) {
    const bool is_stopped = recorded_.lives.back().ending == Life::Ending::stop;
    const std::string code = status_in_shell(end.status);
    if (!is_stopped) steps_.functions.insert("has_ended");
    steps_.verdict = (is_stopped ? "await 3 grep -qx 'has exited with code " + code + "' $log"
                                 : "await 3 has_ended " + code) +
                     has_line(end.words, "$log");
    steps_.doubt = std::string("grep -q '^has exited with code [1-9]' $log") +
                   (is_stopped ? "" : R"sh( || [ -z "$(servers)" ])sh");
  }

  void write_verdict() {
    if (const RecordedRun::Command* const check = failed_check_of(run_)) {
      add("run /run/client " + shell_.command(check->command) + "; code=$?");
      steps_.verdict = "[ $code = " + status_in_shell(check->exit->status) + " ]" +
                       has_line(check->exit->words, "/run/output");
      steps_.doubt = "[ $code != 0 ]";
    } else if (const RecordedRun::End* const end = fatal_end_of(run_)) {
      write_verdict_on(*end);
    } else {
      steps_.verdict =
          is_outage(*run_.result.violated()) ? outage_verdict() : R"([ -z "$differs" ])";
      steps_.doubt = "[[ $answer != " + success_pattern(system_) + " ]]";
    }
  }

  const PlainRun& run_;
  const System& system_;
  const RecordedRun& recorded_;
  const ScriptWay way_;
  const ShellText shell_;
  const std::vector<const Try*> named_ = named_tries(run_);
  const std::vector<const Try*> tries_ = telling_tries(run_);
  const Try* const first_answered_ = first_answered_try();
  ScriptSteps steps_;
  std::uint64_t counted_from_ = 0;  // the serial of the first call that the next aim counts
  std::size_t aimed_ = 0;           // the next strikes that strace is ready for
  bool has_pending_ = false;        // a request runs in the background
};

}  // namespace

bool ScriptSteps::has_faults() const {
  return std::ranges::any_of(std::array{"aim", "crash", "lose_power", "stop", "kill_one"},
                             [this](const char* name) { return functions.contains(name); });
}

std::set<std::string> folders_of_files(const System& system) {
  std::set<std::string> tops;
  for (const auto& [path, contents] : system.nodes.front().files)
    if (!system.project || !path.starts_with(system.project->folder + '/'))
      tops.insert(path.substr(0, path.find('/', path.starts_with("/var/") ? sizeof "/var" : 1)));
  for (const char* const own :
       {"/data", "/tmp", "/var/lib", "/var/log", "/var/tmp", "/run", "/dev"})
    tops.erase(own);
  return tops;
}

std::string success_pattern(const System& system) {
  if (!system.speaks_http()) return system.has_client_program() ? "@(ok|no)*" : "[!-]*";
  std::string pattern = "@(2";
  for (const auto* const statuses :
       {&system.http_client().statuses.missing, &system.http_client().statuses.confirmed})
    for (const std::int64_t status : *statuses) pattern += '|' + std::to_string(status);
  return pattern + ")*";
}

std::string obstacle_to_script(const PlainRun& run) {
  if (!run.result.violated()) return "the run has no failure";
  if (run.system.nodes.size() > 1) return "the failure needs several machines";
  if (run.system.has_containers()) return "the programs are in images";
  if (run.system.first_data.keys > 0) return "the run begins with " + run.system.first_data.words();
  if (run.recorded.lives.empty()) return "the node has never started";
  const RecordedRun::End* const end = fatal_end_of(run);
  if (end != nullptr && end->is_of_child) return "a script can't see the crash of a child process";
  for (const std::string& folder : folders_of_files(run.system))
    if (!host::is_folder(folder))
      return "a script can't make the folder " + folder + " for `files`";
  if (std::ranges::contains(run.scenario.faults, FaultKind::upgrade, &FaultEntry::fault))
    return "a script can't make an upgrade";
  if (end != nullptr || failed_check_of(run) != nullptr || has_wrong_answer(run) ||
      (is_outage(*run.result.violated()) && !run.recorded.tries.empty()))
    return {};
  return "a script can't make the check " + run.result.violated()->check;
}

ScriptSteps script_steps(const PlainRun& run, const ScriptWay& way) {
  const ScriptSteps steps = StepWriter(run, way).write();
  if (steps.has_faults() || failed_check_of(run) == nullptr) return steps;
  // A user's check may fail for lack of an omitted step, and without faults no control shows that.
  ScriptWay whole = way;
  whole.asks_all = true;
  return StepWriter(run, whole).write();
}

}  // namespace quorate::sim::program
