# sim/harness/saved: saved failures: their identity, files, migration, states and folder.
saved_sources = files(
  'failure_file.cc', 'failure_folder.cc', 'failure_match.cc', 'failure_signature.cc',
  'kept_entries.cc', 'known_failures.cc', 'links.cc', 'migration.cc', 'recorded_failure.cc',
  'resemblance.cc', 'saved_contents.cc', 'saved_states.cc')

harness_tests += {'sim/harness/saved': [
  'failure_folder', 'failure_match', 'failure_signature', 'links', 'migration', 'saved_states']}
