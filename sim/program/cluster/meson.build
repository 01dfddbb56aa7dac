# sim/program/cluster: the test: the nodes' lives, the operator, and the checks.
cluster_sources = files(
  'client_machines.cc', 'end_rules.cc', 'failover_clock.cc', 'node_lives.cc', 'node_status.cc',
  'operator.cc', 'own_checks.cc', 'program_cluster.cc')

tests += {'sim/program/cluster': ['program', ['end_rules', 'program_cluster']]}
