# sim/support/system: tools, temporary folders, the cache and paths of the real machine.
support_system_sources = files(
  'cache.cc', 'links.cc', 'private_files.cc', 'result_mark.cc', 'temp_folder.cc', 'tool.cc')

support_tests += {'sim/support/system': ['links', 'temp_folder', 'tool']}
