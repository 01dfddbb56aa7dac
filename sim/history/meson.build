# sim/history: stored histories, read and judged.
history_sources = files(
  'check_history.cc',
  'edn.cc',
  'history_file.cc',
  'history_line.cc',
  'why.cc',
)

tests += {'sim/history': ['store', [
  'check_history',
  'history_file',
  'jepsen',
]]}

fuzzers += {'history': files('history_fuzz.cc')}
