# sim/program/output: what programs print.
output_sources = files(
  'assertions.cc', 'last_words.cc', 'observed_output.cc')
