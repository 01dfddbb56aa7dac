# sim/run: one run of any kind of node, its events, and worker processes.
run_hot_sources = files(
  'runner.cc',
)
# What is not needed at each step of a run.
run_sources = files(
  'black_box_cluster.cc',
  'call_site.cc',
  'death.cc',
  'expectations.cc',
  'kept_memory.cc',
  'node_kind.cc',
  'picture.cc',
  'recorder.cc',
  'replay.cc',
  'runs.cc',
  'trace.cc',
  'worker.cc',
  'workers.cc',
)

needs = [check_dep, fault_dep, scenario_dep]
run_dep = declare_dependency(
  link_with: [
    static_library('run_hot', run_hot_sources, kwargs: hot, dependencies: needs),
    static_library('run', run_sources, kwargs: warm, dependencies: needs)],
  dependencies: needs)

tests += {'sim/run': [run_dep, [
  'death',
  'kept_memory',
  'workers',
]]}
