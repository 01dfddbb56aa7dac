# sim/store/tests: tests of the harness that take the store as their subject.
store_tests += {'sim/store/tests': [
  'aimed_damage', 'asks_leader', 'classics', 'damaged', 'early_faults', 'events', 'expectations',
  'expected_answers', 'explore', 'fault_notices', 'go_on', 'liveness', 'long_waits', 'lying_sync',
  'node_names', 'origins', 'overlaps', 'own_edits', 'picture', 'pipelined_sessions',
  'plain_scenarios', 'plan', 'rare_damage', 'rare_runs', 'real_starts', 'run',
  'scenario_errors', 'scenario_json', 'scenarios', 'sessions', 'short_timeouts', 'shrink', 'sides',
  'swarm_reach', 'sweep', 'variations', 'waived_recovery', 'write_scenario']}

fuzzers += {'scenario': files('scenario_fuzz.cc')}
