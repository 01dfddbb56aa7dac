# sim/support: text, JSON, processes and tools, readers of output. It knows nothing of simulation.
support_tests = {}
subdir('text')
subdir('json')
subdir('system')
subdir('endings')
subdir('workers')

support_hot = static_library('support_hot', workers_hot_sources,
  kwargs: hot, dependencies: common_dep)
support_warm = static_library('support_warm', support_text_sources, json_sources,
  kwargs: warm, dependencies: [common_dep, nlohmann_json_dep, pcre2_dep])
support_lib = static_library('support', support_system_sources, endings_sources, workers_sources,
  kwargs: cold, dependencies: [common_dep, dl_dep, libdw_dep])
support_dep = declare_dependency(link_with: [support_hot, support_warm, support_lib],
  dependencies: base_dep)

test_runners += {'support': {'tests': support_tests, 'dependencies': support_dep}}
