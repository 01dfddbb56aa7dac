# sim/program/output: what programs print.
output_sources = files(
  'assertion_line.cc', 'assertions.cc', 'ending.cc', 'failed_tests.cc', 'last_words.cc',
  'observed_output.cc')

tests += {'sim/program/output': ['program', ['observed_output']]}
