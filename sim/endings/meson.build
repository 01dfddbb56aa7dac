# sim/endings: what programs print about their failures.
endings_sources = files(
  'code_address.cc', 'formats.cc', 'groups.cc', 'last_words.cc', 'log_lines.cc', 'output.cc',
  'read_cpp_tests.cc', 'read_go.cc', 'read_loggers.cc', 'read_native.cc', 'read_python.cc',
  'read_rust.cc', 'read_tap.cc', 'read_virtual_machines.cc')

tests += {'sim/endings': ['harness', ['formats', 'groups', 'last_words']]}
