# sim/program/real: machines that are real processes in namespaces.
real_machines_sources = files(
  'call_pacer.cc', 'call_trap.cc', 'client_pacer.cc', 'disk.cc', 'host.cc', 'image_root.cc',
  'log_files.cc', 'machine.cc', 'port_owners.cc', 'project_root.cc', 'rack.cc', 'real_effects.cc',
  'real_machines.cc', 'root_folder.cc', 'router.cc', 'sandbox.cc', 'stream.cc')
