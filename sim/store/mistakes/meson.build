# sim/store/mistakes: the protocol with one decision wrong.
mistakes_sources = files(
  'liveness_mistakes.cc',
  'log_mistakes.cc',
  'mistakes.cc',
  'snapshot_mistakes.cc',
  'workload_mistakes.cc',
)

needs = [env_dep]
mistakes_dep = declare_dependency(
  link_with: static_library('mistakes', mistakes_sources, kwargs: warm, dependencies: needs),
  dependencies: needs)

tests += {'sim/store/mistakes': [mistakes_dep, [
  'mistakes',
]]}
