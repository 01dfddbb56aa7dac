# sim/commands: what the command lines of quorate and of its users' test programs share.
commands_sources = files(
  'as_typed.cc',
  'cli.cc',
  'out_file.cc',
)

needs = [search_dep, cli11_dep]
commands_dep = declare_dependency(
  link_with: static_library('commands', commands_sources, implicit_include_directories: false,
    override_options: small_effort,
    dependencies: needs),
  dependencies: needs)
