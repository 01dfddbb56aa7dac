# sim/program/simulated: machines on the simulated Linux.
simulated_hot_sources = files('run_links.cc', 'run_processors.cc', 'simulated_machines.cc')
simulated_sources = files(
  'channels.cc', 'differences.cc', 'disk_export.cc', 'epilogue.cc', 'file_damage.cc',
  'framework_watcher.cc', 'gaps.cc',
  'kept_snapshot.cc', 'leftovers.cc', 'log_paths.cc', 'page_search.cc', 'run_disks.cc',
  'run_observer.cc', 'run_trace.cc', 'runtime_dumps.cc', 'simulated_effects.cc', 'site_watcher.cc',
  'stored_text.cc', 'testbed.cc', 'torn_write.cc', 'users_command.cc', 'value_copies.cc',
  'value_trail.cc', 'wait_choice.cc', 'waits.cc', 'warm_ups.cc')

program_tests += {'sim/program/simulated': ['page_search', 'stored_text']}
