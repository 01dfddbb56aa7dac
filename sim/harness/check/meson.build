# sim/harness/check: the checker, and the checks of every kind of node.
check_hot_sources = files('evidence.cc')
# Its time is small beside that of users' nodes.
check_sources = files(
  'black_box_checker.cc', 'final_reads.cc', 'final_writes.cc', 'node_survey.cc',
  'promise_counter.cc', 'read_backs.cc')

harness_tests += {'sim/harness/check': ['black_box_checker', 'final_writes', 'read_backs']}
