#include "sim/store/real/folder_report.h"

#include <algorithm>
#include <utility>

#include "core/protocol/cluster_number.h"
#include "core/protocol/facts.h"
#include "core/protocol/founding.h"
#include "reports/text/screen.h"
#include "sim/support/json/json_text.h"
#include "sim/support/text/utf8.h"
#include "sim/support/text/words.h"
#include "sim/support/workers/call_site.h"

namespace quorate::cli {

namespace folder_report {
namespace {

using reports::counted;
using sim::reading::JsonList;
using sim::reading::JsonObject;
using sim::reading::JsonValue;

// LSNs and offsets have no separators, so that they can be copied and searched for.
std::string digits(auto number) { return std::to_string(number.value()); }
JsonValue unless_none(auto number) { return number.is_none() ? JsonValue() : number.value(); }

// ---- records

std::string_view kind_of(const LogPiece& piece) {
  if (piece.kind == LogPiece::Kind::zeros) return "zeros";
  if (piece.kind == LogPiece::Kind::broken) return "broken";
  switch (piece.record.op) {
    case Op::generation: return "generation";
    case Op::cut: return "cut";
    case Op::noop: return "noop";
    case Op::chunk: return "chunk";
    case Op::snapshot: return "snapshot";
    case Op::set:
    case Op::del:
    case Op::cas:
    case Op::incr:
    case Op::append: break;
  }
  const std::optional<OperationKind> operation = operation_of(piece.record.op);
  return operation ? to_text(*operation) : "?";
}

// Returns the fields that depend on the record's op.
JsonObject arguments_of(const RecordView& record) {
  if (record.op == Op::generation && record.sequence != 0) return {{"voted_for", record.sequence}};
  if (!operation_of(record.op)) return {};
  if (record.op == Op::del) return {{"key", record.key}};
  if (const auto cas = record.op == Op::cas ? read_cas(record.value) : std::nullopt)
    return {{"key", record.key}, {"from", cas->from}, {"value", cas->to}};
  return {{"key", record.key}, {"value", record.value}};
}

JsonObject piece_json(const LogPiece& piece) {
  JsonObject json{
      {"offset", piece.offset.value()}, {"bytes", piece.size.value()}, {"kind", kind_of(piece)}};
  if (piece.kind != LogPiece::Kind::record) return json;
  json.push_back({"generation", piece.record.generation.value()});
  json.push_back({"lsn", piece.record.lsn.value()});
  for (auto& argument : arguments_of(piece.record)) json.push_back(std::move(argument));
  return json;
}

std::string table_row(std::initializer_list<std::string> numbers, const std::string& rest) {
  constexpr std::size_t kWidth = 10;
  std::string row;
  for (const std::string& number : numbers)
    row += std::string(kWidth - std::min(kWidth, number.size()), ' ') + number + "  ";
  return row + rest + '\n';
}

std::string piece_text(const LogPiece& piece) {
  constexpr std::size_t kShownBytes = 40;
  std::string text(kind_of(piece));
  if (piece.kind != LogPiece::Kind::record)
    return table_row({digits(piece.offset), digits(piece.size), "", ""}, text);
  for (const auto& [name, value] : arguments_of(piece.record)) {
    const std::string* const bytes = value.text();
    text += ' ' + name + '=' +
            (bytes ? sim::quoted_bytes(bytes->substr(0, kShownBytes), bytes->size() <= kShownBytes)
                   : json_line(value));
  }
  return table_row({digits(piece.offset), digits(piece.size), digits(piece.record.generation),
                    digits(piece.record.lsn)},
                   text);
}

// ---- the summary

const char* verdict_word(FolderVerdict verdict, bool is_headline = false) {
  if (verdict == FolderVerdict::damaged) return is_headline ? "DAMAGED" : "damaged";
  if (verdict == FolderVerdict::undecided) return is_headline ? "UNDECIDED" : "undecided";
  return "passed";
}

JsonValue owner_json(const Claim& owner) {
  const NodeConfig rules = rules_of(owner.cluster);
  return JsonObject{{"name", node_name(owner.id, rules.profile)},
                    {"node", owner.id.value()},
                    {"cluster", rules.cluster},
                    {"members", rules.members},
                    {"profile", to_text(rules.profile)},
                    {"quorum", rules.elects() ? JsonValue() : to_text(rules.quorum)},
                    {"election", rules.elects() ? to_text(rules.election) : JsonValue()},
                    {"origin", origin_of(owner.cluster)}};
}

JsonValue contents_json(const LogContents& log) {
  const JsonValue snapshot = JsonObject{{"lsn", log.snapshot.lsn.value()},
                                        {"generation", log.snapshot.generation.value()},
                                        {"bytes", log.snapshot.size}};
  return JsonObject{
      {"first_lsn", log.last > log.base ? log.base.next().value() : JsonValue()},
      {"last_lsn", log.last.value()},
      {"last_generation", log.last_generation.value()},
      {"snapshot", log.snapshot.is_none() ? JsonValue() : snapshot},
      {"generation", log.generation.value()},
      {"voted_for", unless_none(log.voted_for)},
      {"identity", log.identity.is_none() ? JsonValue() : identity_text(log.identity)}};
}

JsonObject summary_json(const FolderCheck& check) {
  JsonList findings, gaps;
  for (const FolderFinding& finding : check.findings)
    findings.emplace_back(
        JsonObject{{"name", finding.name},
                   {"offset", finding.offset ? finding.offset->value() : JsonValue()},
                   {"sentence", finding.sentence}});
  for (const LogPiece& gap : check.gaps) gaps.emplace_back(piece_json(gap));
  return {{"folder", check.folder},
          {"verdict", verdict_word(check.verdict())},
          {"findings", findings},
          {"member", check.owner ? owner_json(*check.owner) : JsonValue()},
          {"contents", check.contents ? contents_json(*check.contents) : JsonValue()},
          {"log_bytes", check.size.value()},
          {"hole_bytes", check.begin.value()},
          {"synced_bytes", check.mark ? check.mark->offset.value() : JsonValue()},
          {"gaps", gaps}};
}

void add_owner(reports::Screen& screen, const Claim& owner) {
  const NodeConfig rules = rules_of(owner.cluster);
  const std::uint64_t origin = origin_of(owner.cluster);
  screen.verbatim("  member", node_name(owner.id, rules.profile) + " of cluster " +
                                  std::to_string(rules.cluster) +
                                  (origin == 0 ? "" : ", origin " + std::to_string(origin)));
  screen.list("  cluster",
              {counted(rules.members, "member"), std::string(to_text(rules.profile)),
               std::string(rules.elects() ? to_text(rules.election) : to_text(rules.quorum))});
}

void add_contents(reports::Screen& screen, const LogContents& log) {
  const std::string vote = ", voted for " + node_name(log.voted_for, Profile::replicated_log);
  if (!log.identity.is_none()) screen.verbatim("  identity", identity_text(log.identity));
  screen.verbatim("  generation", digits(log.generation) + (log.voted_for.is_none() ? "" : vote));
  if (!log.snapshot.is_none())
    screen.verbatim("  snapshot", "up to LSN " + digits(log.snapshot.lsn) + ", " +
                                      counted(log.snapshot.size, "byte"));
  const std::string range = "LSN " + digits(log.base.next()) + " to " + digits(log.last);
  screen.verbatim("  records", log.last > log.base ? range : "none");
  if (!log.last.is_none())
    screen.verbatim("  ends with",
                    "generation " + digits(log.last_generation) + ", LSN " + digits(log.last));
}

void add_file(reports::Screen& screen, const FolderCheck& check) {
  std::vector<std::string> facts{counted(check.size.value(), "byte")}, gaps;
  if (!check.begin.is_none()) facts.push_back("a hole up to byte " + digits(check.begin));
  facts.push_back(check.mark ? "synced up to byte " + digits(check.mark->offset)
                             : "not known how far it was synced");
  screen.list("  log", facts);
  for (const LogPiece& gap : check.gaps)
    gaps.push_back(
        counted(gap.size.value(), gap.kind == LogPiece::Kind::zeros ? "zero" : "broken byte") +
        " at byte " + digits(gap.offset));
  screen.list(gaps.size() < FolderCheck::kMostGaps ? "  gaps" : "  first gaps", gaps);
}

std::string summary_text(const FolderCheck& check, std::size_t columns) {
  constexpr std::size_t kLabelColumns = 14;
  reports::Screen screen(columns, kLabelColumns);
  if (check.owner)
    add_owner(screen, *check.owner);
  else
    screen.verbatim("  member", "unknown");
  if (check.contents) add_contents(screen, *check.contents);
  add_file(screen, check);
  std::string text =
      verdict_word(check.verdict(), true) + (": " + reports::printable(check.folder)) + '\n';
  for (const FolderFinding& finding : check.findings)
    text += reports::wrapped(finding.sentence, 0, columns);
  text += screen.text();
  if (check.verdict() == FolderVerdict::damaged)
    text += "See \"Repairing a member\" in the manual's store/cluster.md.\n";
  return text;
}

}  // namespace
}  // namespace folder_report

bool print_folder_report(const FolderCheck& check, const FolderReportOptions& options,
                         const std::function<bool(const std::string&)>& print) {
  using namespace folder_report;
  const std::string summary =
      options.json ? json_in(sim::reading::JsonLayout::expanded, summary_json(check)) + '\n'
                   : summary_text(check, options.columns);
  if (!options.lists_records) return print(summary);

  constexpr std::size_t kBatchBytes = std::size_t{64} << 10;
  std::string pending = options.json
                            ? "{\n  \"records\": ["
                            : table_row({"offset", "bytes", "generation", "LSN"}, "record");
  const char* separator = "\n    ";
  bool is_written = true;
  walk_checked_log(check, [&](const LogPiece& piece) {
    pending += options.json ? std::exchange(separator, ",\n    ") + json_line(piece_json(piece))
                            : piece_text(piece);
    if (pending.size() >= kBatchBytes) is_written = print(std::exchange(pending, {}));
    return is_written;
  });
  // The summary's keys continue the object that "records" has opened.
  pending += options.json ? "\n  ]," + summary.substr(1) : '\n' + summary;
  return is_written && print(pending);
}

}  // namespace quorate::cli
