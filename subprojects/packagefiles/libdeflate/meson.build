project('libdeflate', 'c', version: '1.27', license: 'MIT',
  default_options: 'optimization=2')

# Which instructions there are is asked at run time, so no machine option is needed here. The files
# use the same names each for itself, so they can't be compiled as one.
libdeflate = static_library('deflate',
  'lib/crc32.c',
  'lib/deflate_decompress.c',
  'lib/gzip_decompress.c',
  'lib/utils.c',
  'lib/arm/cpu_features.c',
  'lib/x86/cpu_features.c',
  override_options: 'unity=off',
  include_directories: include_directories('.'))

libdeflate_dep = declare_dependency(link_with: libdeflate,
  include_directories: include_directories('.'), version: meson.project_version())
