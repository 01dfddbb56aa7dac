# sim/program/suite: a user's own tests as a kind of node, for `quorate test`.
suite_sources = files(
  'diagnosis.cc', 'frameworks.cc', 'test_cluster.cc', 'test_command.cc', 'test_kind.cc',
  'test_machine.cc', 'test_timing.cc')
