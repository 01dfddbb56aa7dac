# sim/store/real: clusters of real processes, and what the commands need to run and to read them.
real_sources = files(
  'bench.cc', 'bench_floor.cc', 'child.cc', 'cluster_file.cc', 'course.cc', 'course_clients.cc',
  'course_player.cc', 'decided.cc', 'demo.cc', 'fact_file.cc', 'failover_demo.cc',
  'fault_injector.cc', 'file_system_name.cc', 'folder_check.cc', 'folder_report.cc', 'for_real.cc',
  'guarantees.cc', 'lesson_demo.cc', 'line_output.cc', 'local_cluster.cc', 'logs.cc', 'loopback.cc',
  'node_log.cc', 'relay.cc', 'relay_faults.cc', 'relay_link.cc', 'relay_stream.cc', 'replay.cc',
  'resp_client.cc', 'story.cc', 'stress.cc', 'stress_check.cc', 'write_load.cc')

store_tests += {'sim/store/real': [
  'cluster_file', 'course_clients', 'decided', 'dial', 'fact_file', 'for_real', 'local_cluster',
  'node_log', 'relay', 'replay', 'story', 'stress_check', 'write_load']}
slow_tests += {'sim/store/real': ['replay']}
