# sim/program/simulated: machines on the simulated Linux.
simulated_hot_sources = files('scheduler.cc')
simulated_sources = files(
  'breakpoints.cc', 'channels.cc', 'computing.cc', 'disk_export.cc', 'file_damage.cc', 'gaps.cc',
  'holds.cc', 'interpreter_lock.cc', 'launcher.cc', 'long_hold.cc', 'lookups.cc', 'meanwhile.cc',
  'python_start.cc', 'run_hooks.cc', 'runtimes.cc', 'simulated_machines.cc', 'site_watcher.cc',
  'snapshot.cc', 'testbed.cc', 'torn_write.cc', 'value_trail.cc', 'waits.cc')
