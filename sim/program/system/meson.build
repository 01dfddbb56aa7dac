# sim/program/system: the system file, and the scenarios that suit it.
system_sources = files(
  'choices.cc', 'compose.cc', 'compose_services.cc', 'compose_values.cc', 'container_reader.cc',
  'date.cc', 'dotenv.cc', 'dotenv_secrets.cc', 'drill_scenarios.cc', 'first_data.cc',
  'hidden_arguments.cc', 'http.cc', 'interpolation.cc', 'known_frameworks.cc',
  'left_out_faults.cc', 'log_pattern.cc',
  'placeholders.cc', 'program_format.cc', 'role_files.cc', 'role_reader.cc', 'scaled_swarms.cc',
  'secrets_reader.cc', 'shell_line.cc', 'system.cc', 'system_keys.cc', 'system_reader.cc',
  'system_secrets.cc', 'value_costs.cc')

configure_file(input: 'shipped_roles.h.in', output: 'shipped_roles.h',
  configuration: {'postgresql': fs.read('roles/postgresql.json'),
                  'redis': fs.read('roles/redis.json')})

program_tests += {'sim/program/system': [
  'dotenv', 'http', 'log_pattern', 'role_reader', 'scaled_swarms', 'system_keys']}
