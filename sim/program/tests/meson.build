# sim/program/tests: tests that put real programs under the executable.
tests += {'sim/program/tests': ['program', [
  'assertions', 'bench', 'calls', 'causes', 'clients', 'compiled_tests', 'conformance', 'crashes',
  'disks', 'drills', 'examples', 'ext4', 'file_system', 'generated_systems', 'holds', 'http',
  'init', 'installed_files', 'instruction_length', 'known', 'limits', 'lives', 'lone_command',
  'machines', 'network', 'own_checks', 'printed_commands', 'program_format', 'programs', 'real',
  'recovery', 'request_kinds', 'results', 'roles', 'runtimes', 'sabotage', 'scripted_tests',
  'searches', 'starts', 'swarms', 'system_file', 'test_command', 'test_timing', 'warm_up',
  'workloads']]}
