# sim/store/mistakes: the core with one decision wrong.
mistakes_sources = files(
  'liveness_mistakes.cc',
  'log_mistakes.cc',
  'mistakes.cc',
  'snapshot_mistakes.cc',
  'workload_mistakes.cc',
)

needs = [fault_dep, client_dep]
mistakes_dep = declare_dependency(
  link_with: static_library('mistakes', mistakes_sources, implicit_include_directories: false,
    override_options: speed,
    dependencies: needs),
  dependencies: needs)

tests += {'sim/store/mistakes': [mistakes_dep, [
  'mistakes',
]]}
