# sim/workload: what clients ask, and the checkers of what they are told.
workload_hot_sources = files(
  'edge_cases.cc',
  'register_history.cc',
  'registers.cc',
  'request.cc',
)
workload_sources = files(
  'catalogue.cc',
  'history.cc',
  'kept_writes.cc',
  'modelled.cc',
  'text_workload.cc',
)

tests += {'sim/workload': ['harness', [
  'register_history',
]]}
