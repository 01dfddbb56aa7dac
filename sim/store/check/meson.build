# sim/store/check: the store's checks, one per file.
store_check_sources = files(
  'disk_log.cc',
  'health.cc',
  'ledger.cc',
  'probes.cc',
  'rehearsal.cc',
  'store_checker.cc',
  'store_clauses.cc',
  'store_evidence.cc',
)

needs = [nodes_dep]
store_check_dep = declare_dependency(
  link_with: static_library('store_check', store_check_sources, kwargs: hot, dependencies: needs),
  dependencies: needs)

tests += {'sim/store/check': [store_check_dep, [
  'always_acts_for_cause',
  'always_crc_failure_is_reshipped',
  'always_hears_sound_peers',
  'always_refusal_has_cause',
  'always_snapshot_is_true',
  'checks',
  'client_history',
  'disk_log',
  'elected_leader',
  'eventually_converges',
  'fixed_leader',
  'ledger',
  'near_miss',
  'own_writes',
  'pipelined',
  'probes',
]]}
