# sim/swarms: the scenarios that users' nodes share, compiled in.
swarms_sources = files('swarms.cc')

texts = []
foreach name : [
    'bad_disks', 'calm', 'changing_members', 'contention', 'crashes', 'crashes_in_repairs',
    'damaged_bytes', 'damaged_disks', 'dense', 'early_crashes', 'lagging_nodes', 'late_threads',
    'leader_gone', 'long_partitions', 'long_runs', 'loose_messages', 'mixed', 'partitions',
    'power_cuts', 'quick_restarts', 'quorums', 'shapes', 'short_reigns', 'slow_disks', 'slow_links',
    'small', 'stale_reads', 'stale_tails', 'suffering_clients', 'union_swarm', 'upgrades']
  texts += '{"@0@", R"json(@1@)json"},'.format(name, fs.read(name + '.json'))
endforeach
configure_file(input: 'swarm_files.h.in', output: 'swarm_files.h',
  configuration: {'texts': '\n'.join(texts)})
