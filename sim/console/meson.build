# sim/console: what the command lines of quorate and of its users' test programs share.
console_sources = files(
  'as_typed.cc',
  'cli.cc',
  'out_file.cc',
)

needs = [search_dep, cli11_dep]
console_dep = declare_dependency(
  link_with: static_library('console', console_sources, implicit_include_directories: false,
    override_options: small_effort,
    dependencies: needs),
  dependencies: needs)
