# sim/support/workers: processes that run jobs which may crash or hang.
workers_hot_sources = files('process_image.cc')
workers_sources = files(
  'call_site.cc', 'death.cc', 'kept_memory.cc', 'own_stack.cc', 'usable_processors.cc',
  'worker.cc', 'workers.cc')

support_tests += {'sim/support/workers': ['death', 'kept_memory', 'usable_processors']}
