# sim/program/system: the system file, and the scenarios that suit it.
system_sources = files(
  'addresses.cc', 'drill_scenarios.cc', 'http.cc', 'line_pattern.cc', 'placeholders.cc',
  'program_format.cc', 'role_reader.cc', 'scaled_swarms.cc', 'system.cc', 'system_command.cc',
  'system_keys.cc')

tests += {'sim/program/system': ['program', ['http', 'line_pattern', 'role_reader', 'system_keys']]}
