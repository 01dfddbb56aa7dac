# sim/json: JSON, read strictly and written; the only folder that compiles nlohmann/json.
json_sources = files(
  'fields.cc',
  'input_file.cc',
  'json_mapping.cc',
  'json_syntax.cc',
  'json_text.cc',
  'json_value.cc',
  'place.cc',
  'read_value.cc',
  'rune.cc',
  'shape.cc',
  'wording.cc',
)

json_dep = declare_dependency(
  link_with: static_library('json', json_sources, kwargs: warm, dependencies: [base_dep, nlohmann_json_dep]),
  dependencies: base_dep)

tests += {'sim/json': [json_dep, [
  'json_text',
  'wording',
]]}
