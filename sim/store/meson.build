# sim/store: the built-in store as a kind of node, and its bench.
store_hot_sources = files('bench.cc', 'bench_replica.cc', 'store_cluster.cc')
# What is not needed at each step of a run.
store_sources = files(
  'each_core.cc', 'early_faults.cc', 'general_swarm.cc', 'short_timeouts.cc', 'store_format.cc',
  'store_kind.cc')

store_tests = {}
subdir('nodes')
subdir('check')
subdir('mistakes')
subdir('real')
subdir('tests')

# A library of its own, so that a changed scenario compiles nothing else.
built_in_scenarios = static_library('scenarios', kwargs: cold, include_directories: root,
  dependencies: standard_dep,
  sources: custom_target(output: 'built_in_scenarios.cc', depfile: 'built_in_scenarios.d',
    command: [find_program('embed_scenarios'), meson.project_source_root() / 'scenarios',
              '@OUTPUT@', '@DEPFILE@']))

learner_sources = files('learner.cc')

store_hot = static_library('store_hot', nodes_hot_sources, store_check_sources, store_hot_sources,
  kwargs: hot, dependencies: common_dep)
store_lib = static_library('store', nodes_sources, mistakes_sources, store_sources, real_sources,
  kwargs: cold, dependencies: common_dep)
store_dep = declare_dependency(dependencies: [core_dep, harness_dep],
  link_with: [store_hot, store_lib, built_in_scenarios, history_lib, cli_reports_lib])

store_tests += {'sim/store': ['bench', 'each_core', 'example_run', 'find_mistakes']}
test_runners += {'store': {'tests': store_tests, 'dependencies': store_dep, 'runs': []}}
