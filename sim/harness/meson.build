# sim/harness: from a scenario to the verdict of a sweep. It knows no kind of node.
harness_tests = {}
subdir('spec')
subdir('scenario')
subdir('linear')
subdir('world')
subdir('workload')
subdir('history')
subdir('fault')
subdir('client')
subdir('check')
subdir('run')
subdir('explain')
subdir('saved')
subdir('search')
subdir('commands')

harness_hot = static_library('harness_hot', linear_hot_sources, workload_hot_sources,
  world_hot_sources, client_sources, fault_hot_sources, check_hot_sources, run_hot_sources,
  kwargs: hot, dependencies: common_dep)
harness_warm = static_library('harness_warm', linear_sources, check_sources, workload_sources,
  kwargs: warm, dependencies: common_dep)
harness_libs = [
  static_library('spec', spec_sources, kwargs: cold, dependencies: common_dep),
  static_library('harness', scenario_sources, world_sources, fault_sources, run_sources,
    kwargs: cold, dependencies: common_dep),
  static_library('explain', explain_sources, saved_sources, kwargs: cold, dependencies: common_dep),
  static_library('commands', search_sources, commands_sources,
    kwargs: cold, dependencies: common_dep),
  static_library('parser', parser_sources, kwargs: cold, dependencies: [common_dep, cli11_dep])]
harness_dep = declare_dependency(link_with: [harness_hot, harness_warm, harness_libs],
  dependencies: reports_dep)
# Users' libraries do not contain this one.
history_lib = static_library('history', history_sources, kwargs: warm, dependencies: common_dep)

test_runners += {'harness': {'tests': harness_tests, 'dependencies': harness_dep,
                             'link_with': [history_lib, cli_reports_lib]}}
