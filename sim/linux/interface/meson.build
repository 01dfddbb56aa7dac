# sim/linux/interface: addresses, paths, commands and exits, which real machines have, too.
interface_sources = files('addresses.cc', 'container.cc', 'project.cc', 'system_command.cc')
