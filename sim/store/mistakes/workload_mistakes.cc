// The mistakes that only certain clients or values show.
#include "sim/store/mistakes/mistakes.h"
#include "sim/store/mistakes/wrong.h"

namespace quorate::sim {

namespace {

struct ClosesAtHalfClose final : Rules {
  bool answers_after_half_close() const override { return false; }
};
struct DropsWhatComesWithTheEnd final : Rules {
  bool reads_up_to_the_end() const override { return false; }
};
struct AnswersTheNextClient final : Rules {
  bool drops_orphaned_answer() const override { return false; }
};
struct TrustsAnyCluster final : Rules {
  bool checks_cluster() const override { return false; }
};
struct TimedOutWritesKeepTheirPlaces final : Rules {
  std::size_t load(std::size_t waiting, Lsn high_water_mark, Lsn last) const override {
    return std::max<std::size_t>(waiting, last.value() - high_water_mark.value());
  }
};
struct RelaysMissingKeyAsRefusal final : Rules {
  ReplyKind relayed(ReplyKind answer) const override {
    return answer == ReplyKind::nil ? ReplyKind::busy : answer;
  }
};
struct RelaysEmptyValueAsMissing final : Rules {
  bool relays_empty_value() const override { return false; }
};
struct SkipsRepeatedValue final : Rules {
  bool logs_repeated_value() const override { return false; }
};
struct FrameLimitIsValueLimit final : Rules {
  bool takes_longest_frame() const override { return false; }
};
struct FindsRecordsInValues final : Rules {
  bool skips_damaged_record() const override { return false; }
};
struct RemembersOnlySuccess final : Rules {
  WriteResult repeated_answer(const WriteResult& first) const override {
    return {first.kind, first.count == 0 ? 0U : 1U};
  }
};
struct IncrementWraps final : Rules {
  bool refuses_overflow() const override { return false; }
};

constexpr std::string_view kNoReport = "no public report";

const Mistake kWorkloadMistakes[] = {
    {"closes_at_half_close", "answers_after_half_close",
     "drops the answers of a client that has shut its sending side",
     "ioxide #164, enghitalo/vanilla #103", wrong<ClosesAtHalfClose>()},
    {"drops_what_comes_with_the_end", "reads_up_to_the_end",
     "discards requests that arrive together with the end of their connection",
     "netty #4317, netty PR #3729", wrong<DropsWhatComesWithTheEnd>()},
    {"answers_the_next_client", "drops_orphaned_answer",
     "gives the answer for a client that has gone to the next one with its socket number",
     "httpbeast PR #35, swoole-src #88", wrong<AnswersTheNextClient>()},
    {"trusts_any_cluster", "checks_cluster", "takes a node of another cluster for its peer",
     "openziti/fabric #576, cockroach #37907", wrong<TrustsAnyCluster>()},
    {"timed_out_writes_keep_their_places", "load",
     "counts writes that have timed out against the limit of waiting requests",
     "the family of OmniRoute PR #11547", wrong<TimedOutWritesKeepTheirPlaces>()},
    {"relays_missing_key_as_refusal", "relayed",
     "takes the leader's \"no such key\" for a failure and tells its client to try again",
     kNoReport, wrong<RelaysMissingKeyAsRefusal>(), kElected},
    {"relays_empty_value_as_missing", "relays_empty_value",
     "passes on an empty value as \"no such key\"", "the family of kvrocks PR #106",
     wrong<RelaysEmptyValueAsMissing>(), kElected},
    {"skips_repeated_value", "logs_repeated_value",
     "answers OK at once if an uncommitted write has the same value", kNoReport,
     wrong<SkipsRepeatedValue>(), kElected},
    {"frame_limit_is_value_limit", "takes_longest_frame",
     "accepts the longest value from a client, but not the frame that carries it",
     "Basekick-Labs/arc #698", wrong<FrameLimitIsValueLimit>()},
    {"finds_records_in_values", "skips_damaged_record",
     "looks for the next record inside a damaged one, and finds it in a client's value",
     "TDengine PR #21891", wrong<FindsRecordsInValues>(), kElected},
    {"remembers_only_success", "repeated_answer",
     "tells a retry only whether its write succeeded, which is too little for INCR and APPEND",
     kNoReport, wrong<RemembersOnlySuccess>(), kElected},
    {"increment_wraps", "refuses_overflow", "lets an increment wrap around at 64 bits", kNoReport,
     wrong<IncrementWraps>(), kElected},
};

}  // namespace

std::span<const Mistake> workload_mistakes() { return kWorkloadMistakes; }

}  // namespace quorate::sim
