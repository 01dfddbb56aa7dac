# reports/text: results as text for people.
reports_text_sources = files(
  'abbreviation.cc', 'cost_text.cc', 'differences_text.cc', 'failure_screen.cc', 'failure_text.cc',
  'mistakes_text.cc', 'progress.cc', 'screen.cc', 'summary_text.cc', 'sweep_screen.cc',
  'sweep_text.cc', 'tests_text.cc', 'text_report.cc', 'untested_text.cc', 'violation_text.cc')
# Only the program `quorate` needs these.
reports_text_cli_sources = files(
  'bench_text.cc', 'bug_report.cc', 'check_text.cc', 'real_text.cc', 'stress_text.cc')

reports_tests += {'reports/text': [
  'abbreviation', 'mistakes_text', 'progress', 'real_text', 'sweep_screen', 'text_report',
  'untested_text', 'violation_text']}
