# sim/support/system: tools, temporary folders, the cache and paths of the real machine.
support_system_sources = files(
  'cache.cc', 'deferred_interrupts.cc', 'installation.cc', 'links.cc', 'private_files.cc',
  'result_mark.cc', 'temp_folder.cc', 'tool.cc')

support_tests += {'sim/support/system': ['deferred_interrupts', 'links', 'temp_folder', 'tool']}
