# sim/suite/tests: tests that put real test programs and commands under the executable.
suite_tests += {'sim/suite/tests': [
  'compiled_tests', 'declared_tests', 'differences', 'foreign_text', 'large_suites', 'lone_command',
  'planted_secrets', 'scripted_tests', 'subjects', 'team_week', 'test_command', 'test_limits',
  'test_timing']}
slow_tests += {'sim/suite/tests': [
  'compiled_tests', 'declared_tests', 'large_suites', 'scripted_tests', 'subjects', 'team_week',
  'test_command', 'test_timing']}
