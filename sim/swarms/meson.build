# sim/swarms: the scenarios that users' nodes share, compiled in.
swarms_lib = static_library('swarms', 'swarms.cc', kwargs: cold, dependencies: common_dep)

texts = []
foreach name : [
    'bad_disks', 'broken_streams', 'busy_operators', 'calm', 'catch_ups', 'changing_members',
    'composed', 'contention', 'crashes', 'crashes_in_repairs', 'damaged_bytes', 'damaged_disks',
    'dense', 'deposed_leaders', 'each_restart', 'early_crashes', 'full_pipelines', 'held_sites',
    'idle_clusters', 'lagging_nodes', 'late_threads', 'leader_gone', 'long_runs', 'long_values',
    'lost_processes', 'old_messages', 'partitions', 'power_cuts', 'quorums', 'replaced_members',
    'shapes', 'short_reigns', 'slow_links', 'small', 'struck_sites', 'suffering_clients',
    'troubled_actions', 'union_swarm', 'upgrades']
  texts += '{"@0@", R"json(@1@)json"},'.format(name, fs.read(name + '.json'))
endforeach
configure_file(input: 'swarm_files.h.in', output: 'swarm_files.h',
  configuration: {'texts': '\n'.join(texts)})
