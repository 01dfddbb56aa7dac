# sim/support/json: JSON, read strictly and written; the only folder that compiles nlohmann/json.
json_sources = files(
  'error_list.cc', 'fields.cc', 'input_file.cc', 'json_mapping.cc', 'json_syntax.cc',
  'json_text.cc', 'json_value.cc', 'line_pattern.cc', 'place.cc', 'read_value.cc', 'retired.cc',
  'shape.cc', 'text_file.cc', 'value_lines.cc')

support_tests += {'sim/support/json': ['json_text', 'line_pattern', 'retired', 'text_file']}
