# core/base/fuzzing: the fuzz targets, which are built by name: meson compile fuzz_frame.
#
# An entry of `fuzzers` is {name: its name_fuzz.cc}.
fuzz_args = ['-fsanitize=address,undefined', '-fno-sanitize-recover=undefined',
             '-gline-tables-only']
fuzzer_args = fuzz_args + '-fsanitize=fuzzer'
has_libfuzzer = cpp.get_id() == 'clang' and cpp.links(
  'extern "C" int LLVMFuzzerTestOneInput(const unsigned char*, unsigned long) { return 0; }',
  args: fuzzer_args, name: 'libFuzzer')
if not has_libfuzzer
  subdir_done()
endif

# The code under test is compiled once more, since libFuzzer finds its way only through such code.
top = meson.project_source_root()
fuzzed_needs = [common_dep, nlohmann_json_dep, pcre2_dep]
fuzzed = []
foreach name, sources : {
    'base': base_sources, 'log': log_sources, 'wire': wire_sources, 'resp': resp_sources,
    'text': support_text_sources, 'json': json_sources, 'scenario': scenario_sources,
    'linear': linear_hot_sources + linear_sources, 'history': history_sources,
    'workload': workload_hot_sources + workload_sources, 'spec': spec_sources,
    'reports': [top / 'reports/text/abbreviation.cc', top / 'reports/formats/history_lines.cc'],
    'store': [top / 'core/protocol/config.cc', top / 'sim/store/check/probes.cc',
              top / 'sim/store/store_format.cc']}
  fuzzed += static_library('fuzzed_' + name, sources,
    kwargs: name in ['base', 'log', 'wire', 'resp', 'linear'] ? hot : warm,
    cpp_args: fuzz_args + '-fsanitize=fuzzer-no-link', dependencies: fuzzed_needs)
endforeach
foreach name, source : fuzzers
  executable('fuzz_' + name, source, kwargs: on_demand, cpp_args: fuzzer_args,
    link_args: fuzzer_args, dependencies: fuzzed_needs, link_with: fuzzed)
endforeach
