# core: the replication core. It is pure, with a thin edge to the world.
core_tests = {}
subdir('base')
subdir('log')
subdir('wire')
subdir('protocol')
subdir('env')
subdir('posix')
subdir('replica')

base_lib = static_library('base', base_sources, resp_sources, kwargs: hot, dependencies: common_dep)
base_dep = declare_dependency(link_with: base_lib, dependencies: common_dep)

# The step of a node is inlined into a few functions, so only tables of lines can tell where a crash
# was. A debug build has them anyway.
line_tables = get_option('debug') or is_library ? [] : ['-g1']
# The driver stands alone: its flattened functions would inline the whole protocol, for two minutes.
core_hot = [
  static_library('core_hot', log_sources, wire_sources, protocol_hot_sources,
    kwargs: hot, cpp_args: line_tables, dependencies: common_dep),
  static_library('quorum', quorum_sources,
    kwargs: hot, cpp_args: line_tables, dependencies: common_dep),
  static_library('driver', env_hot_sources,
    kwargs: hot, cpp_args: line_tables, dependencies: common_dep)]
core_lib = static_library('core', protocol_sources, env_sources, posix_sources,
  kwargs: warm, cpp_args: line_tables, dependencies: [common_dep, threads_dep])
replica_lib = static_library('replica', replica_sources, kwargs: hot, dependencies: common_dep)
serve_lib = static_library('serve', serve_sources, kwargs: warm, dependencies: common_dep)
core_dep = declare_dependency(link_with: [core_hot, core_lib, replica_lib],
  dependencies: [base_dep, threads_dep])

test_runners += {'core': {'tests': core_tests, 'dependencies': core_dep,
                          'link_with': [serve_lib, tidy_lib]}}
