project('pcre2', 'c', version: '10.50', license: 'BSD-3-Clause', default_options: 'optimization=2')

# Upstream ships these three for builds without its own tools.
configure_file(input: 'src/config.h.generic', output: 'config.h', copy: true)
configure_file(input: 'src/pcre2.h.generic', output: 'pcre2.h', copy: true)
sources = [configure_file(input: 'src/pcre2_chartables.c.dist', output: 'chartables.c', copy: true)]
foreach name : [
    'auto_possess', 'chkdint', 'compile', 'compile_cgroup', 'compile_class', 'context', 'error',
    'extuni', 'find_bracket', 'match', 'match_data', 'newline', 'ord2utf', 'pattern_info',
    'script_run', 'string_utils', 'study', 'substring', 'tables', 'ucd', 'valid_utf', 'xclass']
  sources += 'src/pcre2_@0@.c'.format(name)
endforeach

# The files use the same names each for itself, so they can't be compiled as one.
pcre2 = static_library('pcre2-8', sources,
  c_args: ['-DHAVE_CONFIG_H', '-DPCRE2_CODE_UNIT_WIDTH=8', '-DSUPPORT_UNICODE'],
  override_options: 'unity=off',
  include_directories: include_directories('src'))

pcre2_dep = declare_dependency(link_with: pcre2, include_directories: include_directories('.'),
  version: meson.project_version())
