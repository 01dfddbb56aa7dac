# core/protocol: what decides (pure).
protocol_hot_sources = files(
  'adoption.cc', 'candidate.cc', 'cluster_number.cc', 'doubt.cc', 'election.cc', 'follower.cc',
  'forwards.cc', 'founding.cc', 'identity_guard.cc', 'kv.cc', 'leader.cc', 'leadership.cc',
  'links.cc', 'node.cc', 'pending_writes.cc', 'replicated_log.cc', 'restore.cc', 'rules.cc',
  'sessions.cc', 'snapshot_writer.cc', 'snapshots.cc', 'state_codec.cc', 'state_machine.cc',
  'write_path.cc', 'wrongly.cc')
# A library of its own, so that an experiment with the quorum rule compiles nothing else.
quorum_sources = files('quorum.cc')
# What is not needed at each step of a run.
protocol_sources = files('config.cc', 'facts.cc')

core_tests += {'core/protocol': [
  'adoption', 'candidate', 'cluster_number', 'deadlines', 'doubt', 'election', 'facts', 'follower',
  'follower_elected', 'forwards', 'handover', 'identity_guard', 'invariants', 'kv', 'leader',
  'leadership', 'links', 'newer_peer', 'node', 'node_elects', 'once', 'pending_writes', 'quorum',
  'refused_append', 'replicated_log', 'restore', 'rules', 'sessions', 'snapshot_intake',
  'snapshot_writer', 'snapshots', 'state_codec', 'state_machine', 'write_path']}
