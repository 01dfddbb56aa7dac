// Is this data folder ours? It is, if nobody else's log lies in it.
//
// The file `member` (member_file.h) says whose it is. It is written before the log has its first
// byte. A folder that has none yet, or one without a CRC, gets a new one at the next start.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/posix/member_file.h"
#include "core/protocol/config.h"

namespace quorate {

// Returns the file `member`, or nothing if no member has ever started in the folder. Throws
// PosixError if
// - the folder is another member's, or its log began under other rules than the cluster has now:
//   what was on a quorum then may be on none now;
// - the file is damaged, or a newer release has written it;
// - there is no `member`, and the file `log` is not a log. A crash tears a log's first record, but
//   leaves a head of it, or zeros: whatever else has no record in it is somebody's file, which
//   recovery would cut to nothing.
// Requires that node.cluster is a cluster number without an origin. Changes nothing, so call it
// before the folder is opened, too.
std::optional<Claim> find_claim(const std::string& folder, const NodeConfig& node);

// Stores the id and the cluster number of `node`, unless they were `found`. Requires that the
// caller has the folder locked.
void claim_folder(const std::string& folder, const std::optional<Claim>& found,
                  const NodeConfig& node);

// Throws PosixError if the folder had a log that is gone: `member` is written only when there is
// one. Who began anew would have forgotten what it had acknowledged, and for whom it had voted. To
// be called before anybody makes the file.
void require_kept_log(const std::string& folder);

// From now on the folder's log is of that origin. Where there is no room, it is of none.
void note_member(const std::string& folder, NodeId id, std::uint64_t cluster);

}  // namespace quorate
