# sim/program: ordinary Linux programs as nodes.
program_tests = {}
end_to_end_tests = {}
subdir('system')
subdir('output')
subdir('machines')
subdir('clients')
subdir('recorded')
subdir('cluster')
subdir('simulated')
subdir('real')
subdir('preflight')
subdir('reproduce')
subdir('tests')
program_sources = files('bench.cc', 'program_kind.cc', 'simulated_cluster.cc')

# These run at each turn of a machine. Optimising them saves 9 % of a sweep of libraft.
# -O3 would take a third longer to compile.
program_hot = static_library('program_hot', machines_hot_sources, cluster_hot_sources,
  simulated_hot_sources, override_options: ['optimization=' + (level == '3' ? '2' : level)],
  kwargs: on_demand + linux_args, dependencies: common_dep)
program_dep = declare_dependency(dependencies: linux_dep, link_with: [
  program_hot,
  static_library('cluster', system_sources, output_sources, machines_sources, clients_sources,
    cluster_sources, kwargs: linux_cold, dependencies: common_dep),
  static_library('program', simulated_sources, preflight_sources, program_sources,
    kwargs: linux_cold, dependencies: common_dep),
  static_library('reproduce', recorded_sources, real_machines_sources, reproduce_sources,
    kwargs: linux_cold, dependencies: common_dep),
  swarms_lib, cli_reports_lib])

test_runners += {
  'program': {'tests': program_tests, 'dependencies': program_dep},
  'linux': {'tests': linux_tests, 'suite': 'sim_linux', 'dependencies': program_dep, 'runs': []},
  'end_to_end': {'tests': end_to_end_tests, 'dependencies': program_dep, 'runs': []}}
