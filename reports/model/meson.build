# reports/model: the results of commands, as plain data.
reports_model_sources = files(
  'confirmation.cc', 'cycle.cc', 'drill.cc', 'failure_rate.cc', 'fault_counts.cc',
  'objections.cc', 'observation.cc', 'other_run.cc', 'summary.cc', 'sweep_result.cc',
  'sweep_warnings.cc', 'test_outcome.cc', 'waivers.cc')

reports_tests += {'reports/model': ['failure_rate']}
