// Is this data folder ours? It is, if nobody else's log lies in it.
//
// The file `member` (member_file.h) says whose it is. It is written before the log has its first
// byte. A folder that has none yet, or one without a CRC, gets a new one at the next start.
#pragma once

#include <cstdint>
#include <string>

#include "core/protocol/config.h"

namespace quorate {

// Returns the cluster number, with the log's origin. Throws PosixError, and has changed nothing
// then, if
// - the folder is another member's, or its log began under other rules than the cluster has now:
//   what was on a quorum then may be on none now;
// - the file `member` is damaged, or says something else than the above;
// - there is no `member`, and the file `log` is none. A crash tears a log's first record, but
//   leaves a head of it, or zeros: whatever else has no record in it is somebody's file, which
//   recovery would cut to nothing.
// Requires that the caller has the folder locked, and that node.cluster is a cluster number.
std::uint64_t claim_folder(const std::string& folder, const NodeConfig& node);

// Makes claim_folder()'s checks of the file `member`, and needs no lock. Call it before the folder
// is opened, so that another member's folder stays as it is.
void require_own_folder(const std::string& folder, const NodeConfig& node);

// Whether a member has ever started in the folder.
bool is_claimed(const std::string& folder);
// Whether that was one of a release which always keeps the file `durable`.
bool expects_mark(const std::string& folder);

// Throws PosixError if the folder had a log that is gone: `member` is written only when there is
// one. Who began anew would have forgotten what it had acknowledged, and for whom it had voted. To
// be called before anybody makes the file.
void require_kept_log(const std::string& folder);

// From now on the folder's log is of that origin. Where there is no room, it is of none.
void note_member(const std::string& folder, NodeId id, std::uint64_t cluster);

}  // namespace quorate
