#include "sim/client/edge_cases.h"

#include <algorithm>
#include <bit>
#include <string>

#include "core/log/record_codec.h"

namespace quorate::sim {

namespace {

constexpr char kPadding = '.';
constexpr std::int64_t kIntegersPercent = 85;  // of the values, where clients increment

// Several small draws out of one.
class Digits {
 public:
  explicit Digits(std::uint64_t bits) : rest_(bits) {}

  std::uint64_t below(std::uint64_t bound) {
    const std::uint64_t digit = rest_ % bound;
    rest_ /= bound;
    return digit;
  }
  bool percent(std::int64_t chance) { return static_cast<std::int64_t>(below(100)) < chance; }

 private:
  std::uint64_t rest_;
};

void make_incr(Digits& digits, Request& request) {
  request.op = OperationKind::incr;
  const bool is_plain = digits.below(4) != 0;
  request.value = std::to_string(is_plain ? 1 : static_cast<int>(digits.below(15)) - 9);
}

void make_append(Digits& /*digits*/, Request& request) { request.op = OperationKind::append; }

void make_setnx(Digits& /*digits*/, Request& request) {
  request.op = OperationKind::cas;
  request.expects_absent = true;
}

// Or nearly one.
void make_integer(Digits& digits, std::string& value) {
  constexpr const char* kEdges[] = {"9223372036854775807",
                                    "9223372036854775806",
                                    "9223372036854775808",
                                    "-9223372036854775808",
                                    "4294967295",
                                    "-1",
                                    "-0",
                                    "01",
                                    "+1",
                                    "1 "};
  const bool is_edge = digits.below(4) == 0;
  value = is_edge ? kEdges[digits.below(std::size(kEdges))] : std::to_string(digits.below(100'000));
}

void repeat(Digits& digits, std::string& value) { value = digits.below(4) == 0 ? "other" : "same"; }

void vary_length(Digits& digits, std::string& value) {
  const std::size_t most = value.size();
  switch (digits.below(4)) {
    case 0: return value.clear();
    case 1: return value.resize(digits.below(most + 1));
    default: break;
  }
  const auto powers = static_cast<std::uint64_t>(std::bit_width(most | 1));
  const std::size_t power = std::size_t{1} << digits.below(powers);
  value.resize(std::min(most, power - 1 + digits.below(3)));
}

void vary_key(Digits& digits, std::string& key) {
  if (digits.below(8) == 0) key.clear();
}

// Its generation and LSN are near those of a run's own records, or beyond them.
void embed_record(Digits& digits, std::string& value) {
  constexpr Op kOps[] = {Op::set, Op::set, Op::del, Op::noop, Op::generation, Op::cut};
  RecordView record;
  record.op = kOps[digits.below(std::size(kOps))];
  const std::uint64_t scale = digits.below(2) == 0 ? 1 : 100;
  record.generation = Generation(1 + digits.below(3 * scale));
  record.lsn = Lsn(1 + digits.below(30 * scale));
  if (record.op == Op::set || record.op == Op::del) record.key = "k0";
  if (record.op == Op::set) record.value = "embedded";
  Bytes bytes;
  encode_record(record, bytes);
  value.insert(digits.below(value.size() + 1), as_text(bytes));
}

void stretch_to_limit(Digits& digits, Request& request) {
  enum Limit : std::uint8_t { no_key, key, over_key, both, value, over_value, count };
  const std::uint64_t limit = digits.below(count);
  if (limit == no_key) request.key.clear();
  if (limit == key || limit == over_key || limit == both)
    request.key.resize(record_format::kMaxKey + (limit == over_key ? 1 : 0), kPadding);
  if (limit < both || !request.has_value()) return;
  const std::size_t wanted = record_format::kMaxValue + (limit == over_value ? 1 : 0);
  request.value.append(wanted - std::min(wanted, logged_value_bytes(request)), kPadding);
}

}  // namespace

EdgeCases::EdgeCases(const WorkloadSpec& workload) {
  if (workload.key_bytes.max > 0 || workload.repeats_percent > 0 || workload.limits_percent > 0 ||
      workload.varied_lengths_percent > 0 || workload.records_percent > 0 ||
      workload.incr_percent > 0 || workload.append_percent > 0 || workload.setnx_percent > 0)
    workload_ = &workload;
}

void EdgeCases::change(const Choice& choice, std::uint64_t key, std::uint64_t nth,
                       Request& request) const {
  const auto maybe = [&](std::int64_t chance, Purpose purpose, auto& how, auto& what) {
    Digits digits(choice.draw(purpose, request.client, nth));
    if (digits.percent(chance)) how(digits, what);
  };
  const auto key_bytes =
      static_cast<std::size_t>(choice.in(workload_->key_bytes, Purpose::key_length, key, 0));
  // At the front, so that keys have a long prefix in common.
  request.key.insert(0, key_bytes - std::min(key_bytes, request.key.size()), kPadding);
  if (request.op == OperationKind::set)
    maybe(workload_->incr_percent, Purpose::request_incr, make_incr, request);
  if (request.op == OperationKind::set)
    maybe(workload_->append_percent, Purpose::request_append, make_append, request);
  if (request.op == OperationKind::set)
    maybe(workload_->setnx_percent, Purpose::request_setnx, make_setnx, request);
  if (request.has_value()) {
    if (workload_->incr_percent > 0)
      maybe(kIntegersPercent, Purpose::value_integer, make_integer, request.value);
    maybe(workload_->varied_lengths_percent, Purpose::value_length, vary_length, request.value);
    maybe(workload_->records_percent, Purpose::value_record, embed_record, request.value);
    maybe(workload_->repeats_percent, Purpose::value_repeats, repeat, request.value);
  }
  maybe(workload_->varied_lengths_percent, Purpose::key_empty, vary_key, request.key);
  maybe(workload_->limits_percent, Purpose::request_limit, stretch_to_limit, request);
}

}  // namespace quorate::sim
