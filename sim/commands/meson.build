# sim/commands: the commands of every kind of node, and what command lines share.
commands_sources = files(
  'as_typed.cc',
  'checks_command.cc',
  'cli.cc',
  'command_line.cc',
  'commands.cc',
  'explore_command.cc',
  'failure_folder.cc',
  'help_text.cc',
  'history_folder.cc',
  'out_file.cc',
  'replay_command.cc',
  'scenarios_command.cc',
  'shrink_command.cc',
  'sweep_command.cc',
  'sweep_outputs.cc',
  'trace_printer.cc',
)

# The only code that sees CLI11.
command_parser_dep = declare_dependency(
  link_with: static_library('command_parser', 'command_parser.cc', kwargs: cold, include_directories: root,
    dependencies: cli11_dep))

needs = [search_dep, command_parser_dep]
commands_dep = declare_dependency(
  link_with: static_library('commands', commands_sources, kwargs: cold,
    cpp_args: '-DQUORATE_VERSION="@0@"'.format(meson.project_version()),
    dependencies: needs),
  dependencies: needs)

tests += {'sim/commands': [commands_dep, [
  'command_line',
  'toy_kind',
]]}
