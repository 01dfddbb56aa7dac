# sim/program/cpu: runs a program's threads on the real processor, in memory of their own.
cpu_hot_sources = files(
  'processor.cc',
  'real_memory.cc',
  'space.cc',
)
cpu_sources = files(
  'call_sites.cc',
  'instruction_length.cc',
)
