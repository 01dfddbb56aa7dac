# sim/harness/explain: the story and the page of a run.
explain_sources = files(
  'crash_stack.cc', 'fault_notices.cc', 'hold_words.cc', 'needed_holds.cc',
  'replay.cc', 'run_page.cc', 'story_row.cc', 'storyteller.cc')

harness_tests += {'sim/harness/explain': ['storyteller']}
