# sim/program/calls: the system calls, one file for each family.
calls_sources = files(
  'aio_calls.cc',
  'call.cc',
  'descriptor_calls.cc',
  'file_calls.cc',
  'memory_calls.cc',
  'name_calls.cc',
  'poll_calls.cc',
  'process_calls.cc',
  'signal_calls.cc',
  'socket_calls.cc',
  'system_calls.cc',
  'table.cc',
  'time_calls.cc',
  'transfer_calls.cc',
)
