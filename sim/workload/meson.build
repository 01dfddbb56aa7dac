# sim/workload: what clients ask, and the checkers of what they are told.
workload_sources = files(
  'history.cc',
)
