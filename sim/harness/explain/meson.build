# sim/harness/explain: the story and the page of a run.
explain_sources = files(
  'conditions.cc', 'connections.cc', 'distinct_lines.cc', 'fault_notices.cc', 'hold_words.cc',
  'inspection.cc', 'needed_holds.cc', 'node_standings.cc', 'replay.cc', 'repository_path.cc',
  'request_tries.cc', 'run_page.cc', 'stack_lines.cc', 'story_faults.cc', 'story_row.cc',
  'storyteller.cc', 'value_sightings.cc')

harness_tests += {'sim/harness/explain': ['storyteller']}
