# sim/store/nodes: the store's nodes in a world, with their faults and clients.
nodes_hot_sources = files(
  'store_servers.cc',
  'store_settings.cc',
)
# What is not needed at each step of a run.
nodes_sources = files(
  'frame_words.cc',
  'request_words.cc',
  'store_faults.cc',
  'store_manners.cc',
  'stranger.cc',
  'visits.cc',
)

needs = [env_dep, run_dep]
nodes_dep = declare_dependency(
  link_with: [
    static_library('nodes_hot', nodes_hot_sources, kwargs: hot, dependencies: needs),
    static_library('nodes', nodes_sources, kwargs: warm, dependencies: needs)],
  dependencies: needs)

tests += {'sim/store/nodes': [nodes_dep, [
  'client_sessions',
  'clients',
  'edge_cases',
  'fault',
  'sim_env',
  'tap',
  'traffic',
  'visits',
  'world_copy',
]]}
