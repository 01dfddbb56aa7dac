# core/base/config: the compiler's flags, and the generated header config.h.
#
# A flag for speed needs a figure of `quorate bench` that speaks for it. Never add -march: every
# machine must be able to run what another has built, and give the same digest.

configure_file(input: 'config.h.in', output: 'config.h', configuration: {
  'version': meson.project_version(),
  'data_folder': get_option('prefix') / data_folder,
  'pages_folder': get_option('prefix') / pages_folder,
  'runs_programs': runs_programs.to_int(),
  'has_archives': has_archives.to_int(),
  'has_libdw': has_libdw.to_int()})

# The libraries are position-independent, so that users can link them into shared ones. Without this
# flag gcc would then inline no function that another library might replace.
flags = ['-fno-semantic-interposition']
# This level is for those who change the code: warnings take up to a tenth of the time of a build.
if get_option('warning_level') == '3'
  flags += ['-Wconversion', '-Wshadow', '-Wundef']
endif
# A profile from the target `learn` gives 10 % more seeds per second. Code with no profile, or an
# old one, needs none. Partial training keeps a template that one library has never run from being
# compiled for size there, since the linker may take that library's copy for all.
if get_option('b_pgo') == 'use'
  flags += ['-fprofile-correction', '-fprofile-partial-training', '-Wno-missing-profile',
            '-Wno-coverage-mismatch']
endif
add_project_arguments(cpp.get_supported_arguments(flags), language: 'cpp')

# __FILE__ names a file from the root of the tree, so that the binary does not depend on where the
# tree is. Meson names files from the build folder, and in a unit puts that folder before them.
build_to_source = run_command(
  'python3', '-c', 'import os, sys; print(os.path.relpath(*sys.argv[1:]))',
  meson.project_source_root(), meson.global_build_root(), check: true).stdout().strip()
prefix_maps = []
foreach prefix : [build_to_source, meson.global_build_root() / build_to_source]
  prefix_maps += '-fmacro-prefix-map=@0@/='.format(prefix)
endforeach
# The user's flags override those of the project, but not those of a dependency. They may name the
# older standard of the user's own code, as CMAKE_CXX_FLAGS does.
standard_dep = declare_dependency(compile_args: '-std=c++23')
# What every library is compiled with.
common_dep = declare_dependency(include_directories: root, compile_args: prefix_maps,
  dependencies: [standard_dep, libdeflate_dep])

# How much effort the compiler spends on a library: `hot` code runs at each step of a run, `warm`
# code waits for the system or reads large files, and `cold` code runs a few times in a run. The
# tables lower the build's level of optimisation. With --buildtype=plain, only CXXFLAGS decides.
#
# gcc's -Og compiles as fast as -O0, whose copies of std::string the linker would give to other
# libraries. But clang's -Og is -O1, which takes three times as long with sanitizers.
level = is_library ? '3' : get_option('optimization')
warm_levels = {'3': '1', '2': '1', '1': 'g'}
cold_levels = {'3': 'g', '2': 'g', '1': cpp.get_id() == 'clang' ? '0' : 'g'}
# A subproject would inherit these options from its parent.
options = is_library ? ['debug=false', 'unity=on', 'unity_size=60'] : []
on_demand = {'build_by_default': false, 'implicit_include_directories': false}
hot = on_demand + {'override_options': options + ['optimization=' + level]}
warm = on_demand + {'override_options': options + ['optimization=' + warm_levels.get(level, level)]}
cold = on_demand + {'override_options': options + ['optimization=' + cold_levels.get(level, level)]}
