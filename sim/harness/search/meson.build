# sim/harness/search: many runs: sweep, merge, shrink, explore.
search_sources = files(
  'commit.cc', 'drills.cc', 'explore.cc', 'failure_file.cc', 'failure_match.cc',
  'failure_signature.cc', 'failure_story.cc', 'fewer_holds.cc', 'find_mistakes.cc',
  'known_failures.cc', 'merge.cc', 'nearby.cc', 'openings.cc', 'recorded_failure.cc',
  'released_failure.cc', 'released_signature.cc', 'repository_path.cc', 'result_file.cc',
  'scenario_source.cc', 'schedule.cc', 'shard.cc', 'shorter.cc', 'shrink.cc', 'shrink_failures.cc',
  'shrink_steps.cc', 'simpler.cc', 'sums.cc', 'sweep.cc', 'sweep_start.cc', 'tally.cc',
  'thin_faults.cc', 'why.cc', 'wider_faults.cc')

harness_tests += {'sim/harness/search': [
  'costly_runs', 'failure_file', 'failure_signature', 'known_failures', 'merge', 'released_failure',
  'schedule', 'shard', 'wider_faults']}
