# sim/store/nodes: the store's nodes in a world, with their faults and clients.
nodes_hot_sources = files('store_servers.cc', 'store_settings.cc')
# What is not needed at each step of a run.
nodes_sources = files(
  'foreign_member.cc', 'lesson.cc', 'log_damage.cc', 'store_words.cc', 'store_faults.cc',
  'store_manners.cc', 'stranger.cc', 'visits.cc')

store_tests += {'sim/store/nodes': [
  'client_sessions', 'clients', 'edge_cases', 'fault', 'sim_env', 'tap', 'traffic', 'visits',
  'world_copy']}
