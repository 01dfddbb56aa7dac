# sim/program/simulated: machines on the simulated Linux.
simulated_sources = files(
  'channels.cc', 'disk_export.cc', 'file_damage.cc', 'gaps.cc', 'leftovers.cc',
  'log_paths.cc', 'run_disks.cc',
  'run_links.cc', 'run_observer.cc', 'run_processors.cc', 'run_trace.cc', 'simulated_effects.cc',
  'simulated_machines.cc', 'site_watcher.cc', 'testbed.cc', 'torn_write.cc', 'value_trail.cc',
  'epilogue.cc', 'runtime_dumps.cc', 'users_command.cc', 'wait_choice.cc', 'waits.cc',
  'warm_ups.cc')
