# sim/store: the built-in store as a kind of node, and its bench.
store_hot_sources = files(
  'bench.cc',
  'bench_replica.cc',
  'store_cluster.cc',
)
# What is not needed at each step of a run.
store_sources = files(
  'each_core.cc',
  'general_swarm.cc',
  'store_format.cc',
  'store_kind.cc',
)

subdir('nodes')
subdir('check')
subdir('mistakes')

swarms = {}
foreach name : ['general_swarm', 'elected_swarm', 'elected_swarm_adopt', 'union_swarm',
                'union_swarm_fixed']
  swarms += {name: fs.read('../../scenarios' / name + '.json')}
endforeach
configure_file(input: 'swarms.h.in', output: 'swarms.h', configuration: swarms)

learner_sources = files('learner.cc')

subdir('tests')
subdir('real')

tests += {'sim/store': ['store', [
  'bench',
  'each_core',
  'example_run',
  'find_mistakes',
]]}
