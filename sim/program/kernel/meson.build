# sim/program/kernel: the state of simulated Linux machines: processes, files, sockets.
kernel_sources = files(
  'contents.cc',
  'file_system.cc',
  'fresh_disk.cc',
  'installed_files.cc',
  'kernel.cc',
  'loader.cc',
  'mirror.cc',
  'network.cc',
  'paths.cc',
  'random_instructions.cc',
  'signals.cc',
)
