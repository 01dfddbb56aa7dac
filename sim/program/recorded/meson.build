# sim/program/recorded: the order of a simulated run's events, for a real run to follow.
recorded_sources = files(
  'anchor.cc', 'call_class.cc', 'real_plan.cc', 'recorded_run.cc', 'start_logs.cc')

program_tests += {'sim/program/recorded': ['anchor']}
