# sim/program/clients: they carry a request to the system, and bring back its answer.
clients_sources = files(
  'body_signs.cc', 'calm_client.cc', 'connection.cc', 'data_writer.cc', 'http_interpreter.cc',
  'http_response.cc', 'http_transport.cc', 'program_transport.cc', 'replica_lag.cc',
  'resp_transport.cc')

program_tests += {'sim/program/clients': ['http_response', 'transports']}
