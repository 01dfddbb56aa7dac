# sim/harness/run: runs of any kind of node, and their events.
run_hot_sources = files('runner.cc')
run_sources = files(
  'black_box_cluster.cc', 'brancher.cc', 'expectations.cc', 'expected_answers.cc', 'node_kind.cc',
  'own_death.cc', 'packed_result.cc', 'recorder.cc', 'repeats.cc', 'runs.cc', 'sanitize.cc',
  'second_run.cc', 'sought_text.cc', 'tours.cc', 'trace.cc', 'users_frames.cc', 'value_fate.cc',
  'warm_workers.cc')

harness_tests += {'sim/harness/run': ['repeat_sample', 'runner', 'sought_text', 'workers']}
