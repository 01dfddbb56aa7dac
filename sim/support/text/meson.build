# sim/support/text: strings, and numbers and tables as text.
support_text_sources = files(
  'hex.cc', 'labels.cc', 'line_assembler.cc', 'rune.cc', 'secrets.cc', 'shell_command.cc',
  'strings.cc', 'table.cc', 'utf8.cc', 'wording.cc', 'words.cc')

support_tests += {'sim/support/text': [
  'labels', 'line_assembler', 'secrets', 'strings', 'table', 'utf8', 'wording', 'words']}
