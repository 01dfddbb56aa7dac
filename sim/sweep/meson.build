# sim/sweep: sweeps of anybody's nodes: schedule, shards, kept failures, results and their merge.
sweep_sources = files(
  'commands.cc',
  'commit.cc',
  'failure_file.cc',
  'failure_folder.cc',
  'failure_place.cc',
  'merge.cc',
  'outputs.cc',
  'result_file.cc',
  'schedule.cc',
  'shard.cc',
  'story.cc',
  'strategy_option.cc',
  'sums.cc',
  'sweep.cc',
  'tally.cc',
)

needs = [commands_dep]
sweep_dep = declare_dependency(
  link_with: static_library('sweep', sweep_sources, implicit_include_directories: false,
    override_options: small_effort,
    dependencies: needs),
  dependencies: needs)

tests += {'sim/sweep': [sweep_dep, [
  'commands',
  'failure_place',
  'merge',
  'schedule',
  'shard',
]]}
