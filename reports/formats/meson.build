# reports/formats: results for programs: JSON, JUnit and SARIF.
reports_formats_sources = files(
  'confirmation_json.cc', 'differences_json.cc', 'history_lines.cc', 'json_report.cc',
  'junit_report.cc', 'mistakes_json.cc', 'sarif_report.cc', 'tests_json.cc', 'xml.cc')
# Only the program `quorate` needs these.
reports_formats_cli_sources = files('cli_json.cc')

reports_tests += {'reports/formats': [
  'check_report', 'history_lines', 'json_report', 'junit_report', 'scenarios_report',
  'summary', 'sweep_reports']}
