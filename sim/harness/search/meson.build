# sim/harness/search: many runs: sweep, merge, shrink, explore.
search_sources = files(
  'commit.cc', 'drills.cc', 'explore.cc', 'failure_story.cc', 'fewer_holds.cc', 'find_mistakes.cc',
  'merge.cc', 'nearby.cc', 'openings.cc', 'result_file.cc', 'saved_runs.cc', 'scenario_source.cc',
  'schedule.cc', 'shard.cc', 'shorter.cc', 'shrink.cc', 'shrink_failures.cc', 'shrink_steps.cc',
  'simpler.cc', 'sums.cc', 'sweep.cc', 'sweep_start.cc', 'tally.cc', 'thin_faults.cc', 'why.cc',
  'wider_faults.cc')

harness_tests += {'sim/harness/search': [
  'costly_runs', 'known_failures', 'merge', 'saved_runs', 'schedule', 'shard', 'wider_faults']}
