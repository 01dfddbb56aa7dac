# sim/suite: a user's own tests as a kind of node, for `quorate test`.
suite_tests = {'sim/suite': ['tests_together']}
subdir('frameworks')
subdir('tests')
suite_sources = files(
  'blame.cc', 'build_tool.cc', 'declared_tests.cc', 'diagnosis.cc', 'invocation.cc',
  'lone_command.cc', 'lone_machine.cc', 'project_disk.cc', 'run_outcome.cc', 'test_cluster.cc',
  'test_kind.cc', 'test_machine.cc', 'test_program.cc', 'test_timing.cc', 'tests_together.cc',
  'tool_report.cc')

suite_dep = declare_dependency(dependencies: program_dep,
  link_with: static_library('suite', frameworks_sources, suite_sources,
    kwargs: linux_cold, dependencies: common_dep))

test_runners += {'suite': {'tests': suite_tests, 'dependencies': suite_dep,
                           'runs': [example_programs, installed_libraries]}}
