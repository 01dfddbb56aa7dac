# sim/program/simulated: machines on the simulated Linux.
simulated_hot_sources = files('scheduler.cc')
simulated_sources = files(
  'breakpoints.cc', 'channels.cc', 'disk_export.cc', 'file_damage.cc', 'gaps.cc', 'holds.cc',
  'launcher.cc', 'python_start.cc', 'run_hooks.cc', 'simulated_machines.cc', 'snapshot.cc',
  'testbed.cc', 'value_trail.cc', 'waits.cc')
