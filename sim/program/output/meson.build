# sim/program/output: what programs print.
output_sources = files(
  'agree_outputs.cc', 'assertion_line.cc', 'assertions.cc', 'ending.cc', 'log_reader.cc',
  'observed_output.cc', 'output_tail.cc')

program_tests += {'sim/program/output': ['observed_output', 'output_tail']}
