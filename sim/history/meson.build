# sim/history: stored histories, read and judged.
history_sources = files(
  'check_history.cc',
  'edn.cc',
  'history_file.cc',
  'history_line.cc',
  'why.cc',
)

needs = [linear_dep, cli_reports_dep]
history_dep = declare_dependency(
  link_with: static_library('history', history_sources, kwargs: warm, dependencies: needs),
  dependencies: needs)

tests += {'sim/history': [history_dep, [
  'check_history',
  'history_file',
  'jepsen',
]]}

fuzzers += {'history': files('history_fuzz.cc')}
