#include "sim/store/nodes/store_manners.h"

#include "core/log/record_codec.h"

namespace quorate::sim {

namespace {

std::size_t logged_value_bytes(const Request& request) {
  if (request.op == OperationKind::cas)
    return encoded_size(CasValue{request.expected(), request.value});
  return request.value.size();
}

// Its generation and LSN are near those of a run's own records, or beyond them.
std::string sample_record(Digits& digits) {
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
  return std::string(as_text(bytes));
}

}  // namespace

const ValueFormat kStoreValues{record_format::kMaxKey, record_format::kMaxValue, logged_value_bytes,
                               sample_record};

}  // namespace quorate::sim
