# sim/linux/cpu: runs a program's threads on the real processor, in memory of their own.
cpu_hot_sources = files(
  'instruction_length.cc', 'low_memory.cc', 'processor.cc', 'real_memory.cc', 'space.cc')
cpu_sources = files(
  'call_sites.cc', 'copied_code.cc', 'idle_pass.cc', 'loop_wait.cc', 'loops.cc',
  'memory_operand.cc', 'memory_use.cc', 'own_place.cc', 'page_files.cc', 'process_files.cc',
  'saved_pages.cc', 'vdso.cc')
