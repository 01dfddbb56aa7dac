# sim/linux/kernel: the state of simulated Linux machines: processes, files, sockets.
kernel_hot_sources = files(
  'code_sites.cc', 'kernel.cc', 'network.cc', 'network_delivery.cc', 'network_faults.cc',
  'paths.cc')
kernel_sources = files(
  'build_id.cc', 'contents.cc', 'copy_on_write.cc', 'extents.cc', 'file_system.cc',
  'fresh_disk.cc', 'functions.cc', 'go_table.cc', 'installed_files.cc', 'invariants.cc',
  'limits.cc', 'loader.cc', 'mirror.cc', 'processor_model.cc', 'signals.cc', 'trapped_instructions.cc',
  'unwinder.cc', 'watches.cc')
