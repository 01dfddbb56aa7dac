// The base class of checks. Each check is a class in a file of the same name, with a constant
// kAbout and a public on() for each event that it handles (events.h). Each run gets a new instance,
// which the checker keeps in a CheckList (check_list.h).
#pragma once

#include <concepts>
#include <initializer_list>
#include <string>
#include <string_view>

#include "sim/harness/check/deadline_words.h"
#include "sim/harness/check/events.h"
#include "sim/harness/check/verdict.h"
#include "sim/support/text/utf8.h"

namespace quorate::sim {

// Whether a check depends on a node's internal state.
enum class Tier : std::uint8_t {
  none,
  guarantee,   // judged from disks, wires and clients
  diagnostic,  // looks into the node
};

constexpr std::string_view to_text(Tier tier) {
  return tier == Tier::guarantee ? "guarantee" : tier == Tier::diagnostic ? "diagnostic" : "";
}

struct About {
  const char* name;
  const char* clause;  // the clause of the fault model that the check rests on; may be empty
  Features leader;     // kFixedLeader or kElectedLeader restricts the check to such clusters
  const char* sentence;
  Tier tier = Tier::none;  // the list of checks copies it from kTier
};

class Check {
 public:
  static constexpr Tier kTier = Tier::none;

  void attach(const About& about, const Evidence& evidence, Verdict& verdict) {
    about_ = &about;
    evidence_ = &evidence;
    verdict_ = &verdict;
  }

 protected:
  const Evidence& evidence() const { return *evidence_; }
  const World& world() const { return *evidence_->world; }
  Time now() const { return evidence_->now(); }
  Verdict& verdict() const { return *verdict_; }

  // The sentence with each {} replaced by the next part: a node by its name, an LSN as "LSN=3", a
  // generation as "generation 2".
  [[gnu::cold, gnu::noinline]] std::string format(const char* sentence,
                                                  const auto&... parts) const {
    return fill(sentence, {text(parts)...});
  }
  // Returns a violation whose sentence is format(sentence, parts...). Its `nodes` are the nodes
  // among `parts`, and its `subject` is the first LSN among them.
  Violated violation(const char* sentence, const auto&... parts) const {
    Violated violated = plain_violation(format(sentence, parts...));
    (mention(parts, violated), ...);
    return violated;
  }
  // Reports a violation. The parts are passed by value, so that callers can keep them in registers.
  // NOLINTNEXTLINE(performance-unnecessary-value-param)
  [[gnu::cold, gnu::noinline]] void violate(const char* sentence, auto... parts) const {
    verdict_->violate(violation(sentence, parts...));
  }
  // Reports that two lines printed by programs conflict. `anomaly` names the failure group.
  [[gnu::cold, gnu::noinline]] void violate_by_lines(const char* anomaly, const std::string& what,
                                                     NodeId first, std::string_view first_line,
                                                     NodeId second,
                                                     std::string_view second_line) const {
    verdict_->violate(
        {.check = about_->name,
         .clause = about_->clause,
         .sentence =
             format(R"({}: {} printed "{}", and then {} printed "{}")", what, first,
                    reports::printable(first_line), second, reports::printable(second_line)),
         .at = now(),
         .anomaly = anomaly,
         .nodes = bit(first) | bit(second),
         .events = {{first, std::string(first_line)}, {second, std::string(second_line)}}});
  }
  // Reports `violated`, which is about the elections of its nodes in `term`.
  [[gnu::cold, gnu::noinline]] void violate_by_elections(Violated violated,
                                                         std::uint64_t term) const {
    for (const NodeId node : EachOf{violated.nodes}) violated.events.push_back({node, {}, term});
    verdict_->violate(std::move(violated));
  }
  // A violation that lets the run go on (verdict.h).
  // NOLINTNEXTLINE(performance-unnecessary-value-param)
  [[gnu::cold, gnu::noinline]] void near_miss(const char* sentence, auto... parts) const {
    verdict_->near_miss(violation(sentence, parts...));
  }
  // Returns a user's string, made printable and short enough for a sentence.
  static std::string shown(std::string_view words) {
    constexpr std::size_t kLongest = 80;
    return reports::printable(words.substr(0, kLongest)) + (words.size() > kLongest ? "..." : "");
  }

 private:
  [[gnu::noinline]] Violated plain_violation(std::string sentence) const {
    return {about_->name, about_->clause, std::move(sentence), now()};
  }
  static void mention(NodeId node, Violated& in) {
    if (!node.is_none() && node.value() <= kMaxNodes) in.nodes |= bit(node);
  }
  [[gnu::noinline]] static void mention(Lsn lsn, Violated& in) {
    if (in.subject.empty()) in.subject = text(lsn);
  }
  static void mention(const auto& /*part*/, Violated& /*in*/) {}

  [[gnu::noinline]] std::string text(NodeId node) const {
    return evidence_->topology.name_of(node);
  }
  std::string text(const DeadlineWords& words) const { return words.in(*evidence_); }
  static std::string text(Lsn lsn) { return "LSN=" + text(lsn.value()); }
  static std::string text(Generation generation) {
    return "generation " + text(generation.value());
  }
  static std::string text(std::integral auto number) { return std::to_string(number); }
  static std::string text(std::string_view part) { return std::string(part); }
  [[gnu::noinline]] static std::string fill(std::string_view rest,
                                            std::initializer_list<std::string> parts) {
    std::string filled;
    for (const std::string& part : parts) {
      const std::size_t at = rest.find("{}");
      if (at == std::string_view::npos) break;
      filled.append(rest.substr(0, at)).append(part);
      rest = rest.substr(at + 2);
    }
    return filled.append(rest);
  }

  const About* about_ = nullptr;
  const Evidence* evidence_ = nullptr;
  Verdict* verdict_ = nullptr;
};

}  // namespace quorate::sim
