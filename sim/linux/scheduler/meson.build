# sim/linux/scheduler: starts processes, and decides which thread runs next.
scheduler_hot_sources = files('scheduler.cc', 'spins.cc')
scheduler_sources = files(
  'breakpoints.cc', 'computing.cc', 'holds.cc', 'import_view.cc', 'interpreter_lock.cc',
  'late_goroutine.cc', 'launcher.cc', 'long_hold.cc', 'lookups.cc', 'meanwhile.cc',
  'pid_places.cc', 'python_start.cc', 'runaways.cc', 'runtimes.cc', 'snapshot.cc')
