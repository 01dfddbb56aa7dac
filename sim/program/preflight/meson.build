# sim/program/preflight: the runs that try a system out before it is swept.
preflight_sources = files(
  'build_advice.cc', 'calm_cluster.cc', 'idle_nodes.cc', 'leader_lines.cc', 'node_answers.cc',
  'node_errors.cc', 'node_keys.cc', 'preflight_cache.cc', 'serving_trial.cc', 'survey.cc',
  'trial_run.cc', 'value_sizes.cc')
