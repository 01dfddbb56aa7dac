// The mistakes that only certain clients or values show.
#include "sim/store/mistakes/mistakes.h"
#include "sim/store/mistakes/wrong.h"

namespace quorate::sim {

namespace {

constexpr std::string_view kNoReport = "no public report";

const Mistake kWorkloadMistakes[] = {
    {"closes_at_half_close", "drops the answers of a client that has shut its sending side",
     "ioxide #164, enghitalo/vanilla #103",
     plant<Bug::closes_at_half_close>("answers_after_half_close")},
    {"drops_what_comes_with_the_end",
     "discards requests that arrive together with the end of their connection",
     "netty #4317, netty PR #3729",
     plant<Bug::drops_what_comes_with_the_end>("reads_up_to_the_end")},
    {"answers_the_next_client",
     "gives the answer for a client that has gone to the next one with its socket number",
     "httpbeast PR #35, swoole-src #88",
     plant<Bug::answers_the_next_client>("drops_orphaned_answer")},
    {"trusts_any_cluster", "takes a node of another cluster for its peer",
     "openziti/fabric #576, cockroach #37907", plant<Bug::trusts_any_cluster>("checks_cluster")},
    {"trusts_foreign_log", "takes a node with another cluster's data folder for its peer",
     "quorate 0.6.0", plant<Bug::trusts_foreign_log>("checks_identity"), Profile::replicated_log},
    {"timed_out_writes_keep_their_places",
     "counts writes that have timed out against the limit of waiting requests",
     "the family of OmniRoute PR #11547",
     QUORATE_WRONG(load, (std::size_t waiting, Lsn high_water_mark, Lsn last),
                   std::max<std::size_t>(waiting, last.value() - high_water_mark.value()))},
    {"relays_missing_key_as_refusal",
     "takes the leader's \"no such key\" for a failure and tells its client to try again",
     kNoReport,
     QUORATE_WRONG(relayed, (ReplyKind answer),
                   answer == ReplyKind::nil ? ReplyKind::busy : answer),
     kElected},
    {"relays_empty_value_as_missing", "passes on an empty value as \"no such key\"",
     "the family of kvrocks PR #106",
     plant<Bug::relays_empty_value_as_missing>("relays_empty_value"), kElected},
    {"skips_repeated_value", "answers OK at once if an uncommitted write has the same value",
     kNoReport, plant<Bug::skips_repeated_value>("logs_repeated_value"), kElected},
    {"frame_limit_is_value_limit",
     "accepts the longest value from a client, but not the frame that carries it",
     "Basekick-Labs/arc #698", plant<Bug::frame_limit_is_value_limit>("takes_longest_frame")},
    {"remembers_only_success",
     "tells a retry only whether its write succeeded, which is too little for INCR and APPEND",
     kNoReport,
     QUORATE_WRONG(repeated_answer, (const WriteResult& first),
                   {first.kind, first.count == 0 ? 0U : 1U}),
     kElected},
    {"increment_wraps", "lets an increment wrap around at 64 bits", kNoReport,
     plant<Bug::increment_wraps>("refuses_overflow"), kElected},
};

}  // namespace

std::span<const Mistake> workload_mistakes() { return kWorkloadMistakes; }

}  // namespace quorate::sim
