# sim/program/simulated: machines on the simulated Linux.
simulated_hot_sources = files('scheduler.cc')
simulated_sources = files(
  'breakpoints.cc', 'file_damage.cc', 'launcher.cc', 'run_surroundings.cc', 'snapshot.cc',
  'testbed.cc', 'value_trail.cc', 'waits.cc')
