# sim/support/endings: what programs print about their failures.
endings_sources = files(
  'code_address.cc', 'excerpt.cc', 'final_lines.cc', 'formats.cc', 'groups.cc', 'last_words.cc',
  'log_lines.cc', 'origins.cc', 'output.cc', 'read_cpp_tests.cc', 'read_go.cc', 'read_junit.cc',
  'read_loggers.cc', 'read_native.cc', 'read_node_tests.cc', 'read_python.cc', 'read_rust.cc',
  'read_virtual_machines.cc', 'rust_names.cc', 'scopes.cc', 'script_verdicts.cc',
  'signature.cc', 'source_line.cc', 'symbolizer.cc', 'thread_dump.cc')

support_tests += {'sim/support/endings': [
  'formats', 'groups', 'last_words', 'log_lines', 'rust_names', 'signature', 'symbolizer',
  'thread_dump']}
