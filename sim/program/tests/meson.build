# sim/program/tests: tests that put real programs under the executable.
end_to_end_tests += {'sim/program/tests': [
  'aftermath', 'applications', 'assertions', 'bench', 'bug_reports', 'catch_ups', 'causes',
  'choices', 'clients', 'compose', 'compose_values', 'containers', 'crashes', 'disks', 'drafts',
  'drills', 'elsewhere', 'env_files', 'examples', 'exercise', 'fault_effects', 'first_runs',
  'first_starts', 'generated_systems', 'hangs', 'holds', 'http', 'image_archives', 'init', 'inside',
  'job_queues', 'kept_snapshot', 'known', 'limits', 'lives', 'log_lines', 'lost_processes',
  'long_values', 'migration', 'near_misses', 'onboarding',
  'own_checks', 'own_solution', 'own_store', 'packs', 'printed_commands', 'program_format', 'programs',
  'projects', 'read_backs', 'real', 'recovery', 'replicas', 'request_kinds', 'results', 'roles',
  'runtimes', 'sabotage', 'screens', 'searches', 'seen_failures', 'shrinks', 'sites', 'starts',
  'streams', 'stuck_nodes', 'swarms', 'system_file', 'tours', 'varied_machines', 'verdicts',
  'warm_up', 'working_nodes', 'workloads']}
# These test sim/linux, and are its suite. Most need a program, and so the fixtures of this folder.
linux_tests = {'sim/program/tests': [
  'calls', 'conformance', 'ext4', 'file_system', 'installed_files', 'instruction_length',
  'kernel_invariants', 'machines', 'memory_operand', 'network', 'page_files', 'spins']}
slow_tests += {'sim/program/tests': [
  'applications', 'bench', 'bug_reports', 'catch_ups', 'clients', 'conformance', 'crashes', 'disks',
  'drills', 'elsewhere', 'examples', 'generated_systems', 'hangs', 'holds', 'image_archives',
  'job_queues', 'known', 'limits', 'lives', 'lost_processes', 'machines', 'migration',
  'own_checks', 'own_store', 'packs', 'programs', 'real', 'recovery', 'results', 'runtimes',
  'sabotage', 'searches', 'seen_failures', 'sites', 'swarms', 'verdicts']}
