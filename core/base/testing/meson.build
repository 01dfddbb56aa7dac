# core/base/testing: builds and runs the tests that the subsystems have listed.
#
# An entry of `test_runners` becomes one executable, and has these keys:
#   tests                    {folder: [name, ...]}; each name_test.cc is a test, and is run alone
#   dependencies, link_with  the code under test
#   runs                     only if the tests run quorate: the other targets that they use
#   suite                    only if the tests' suite is not named after their folder
# An entry of `script_tests` is a test in Python, with the `args`, `depends` and `suite` of test().
#
# The tiers:
#   meson test                      the quick tests: those of `quick_runners`, and a few scripts
#   meson test --suite system       those of the other runners, which are only then compiled
#   meson test --setup with_system  both of these
#   meson test --suite slow         the files in `slow_tests`; the above have only their smoke cases
#   meson test --setup thorough     all, with searches for seeds, and the suite `nightly`
quick_runners = ['core', 'support', 'reports', 'harness', 'store']

# Debian's doctest brings no pkg-config file, and its CMake one names another include folder.
if get_option('wrap_mode') != 'forcefallback' and cpp.has_header('doctest/doctest.h')
  doctest_dep = declare_dependency()
else
  doctest_dep = dependency('doctest', include_type: 'system', default_options: foreign,
    required: false, allow_fallback: true)
endif
if not doctest_dep.found()
  subdir_done()
endif
# Debian 12's doctest uses __COUNTER__ and <ciso646>, of which clang 22 warns.
if cpp.get_id() == 'clang'
  doctest_dep = declare_dependency(dependencies: doctest_dep,
    compile_args: ['-Wno-c2y-extensions', '-Wno-#warnings'])
endif

# A test that takes this many seconds hangs. No busy machine is to reach it.
hang_s = 1200
# Each test writes the cases that it has skipped to a file below this folder.
skips = meson.project_build_root() / 'skips'

# Tests are not optimised (the code under test is), and a CHECK is one call, which takes a tenth of
# their compile time. They need more of the compiler's memory than other files.
test_options = on_demand + {'override_options': ['optimization=0', 'unity_size=40']}
test_args = ['-DDOCTEST_CONFIG_SUPER_FAST_ASSERTS',
             '-DQUORATE_SOURCE_ROOT="@0@"'.format(meson.project_source_root()),
             '-DQUORATE_BUILD_ROOT="@0@"'.format(meson.project_build_root()),
             '-DQUORATE_BINARY="@0@"'.format(quorate.full_path())]
test_main = static_library('test_main', 'test_main.cc', kwargs: test_options,
  dependencies: [common_dep, doctest_dep])

# Only `meson test` and the target all_tests compile the tests. Meson before 1.7 builds by default
# whatever a test names, except one output of a custom target. So a test names a stamp file, and
# starts its runner through `env`. Later versions build only what `depends` names.
env = find_program('env')
needs_depends = meson.version().version_compare('>=1.7')
stamps = []

foreach subsystem, entry : test_runners
  sources = []
  foreach folder, names : entry['tests']
    foreach name : names
      sources += meson.project_source_root() / folder / name + '_test.cc'
    endforeach
  endforeach
  runner = executable(subsystem + '_tests', sources, kwargs: test_options, cpp_args: test_args,
    dependencies: [entry['dependencies'], doctest_dep, nlohmann_json_dep],
    link_with: [test_main, entry.get('link_with', [])])
  stamp = custom_target(output: runner.name() + '.ready', command: ['touch', '@OUTPUT@'],
    depends: [runner, 'runs' in entry ? [quorate, entry['runs']] : []])
  stamps += stamp
  common = {'depends': needs_depends ? stamp : [], 'timeout': hang_s,
            'priority': 'runs' in entry ? 1 : 0}  # the longest begin first
  tier = subsystem in quick_runners ? 'quick' : 'system'

  foreach folder, names : entry['tests']
    foreach name : names
      path = folder / name
      args = [runner.full_path(), '--source-file=*@0@_test.cc'.format(path), stamp[0]]
      suite = path in tests_of_pages ? 'readme' : entry.get('suite', folder.underscorify())
      suites = [suite] + (tier == 'quick' ? [] : [tier])
      noted = {'QUORATE_SKIPS': skips / tier / path.underscorify()}
      if name in slow_tests.get(folder, [])
        test(path + '.smoke', env, args: args + '--test-suite=smoke', suite: suites, env: noted,
          kwargs: common)
        test(path + '.rest', env, args: args + '--test-suite-exclude=smoke', suite: [suite, 'slow'],
          env: {'QUORATE_SKIPS': skips / 'slow' / path.underscorify()}, kwargs: common)
      else
        test(path, env, args: args, suite: suites, env: noted, kwargs: common)
      endif
    endforeach
  endforeach
endforeach
alias_target('all_tests', stamps)

note_skips = find_program('note_skips')
foreach name, entry : script_tests
  tier = 'quick'
  foreach other : ['system', 'slow', 'nightly']
    tier = other in entry['suite'] ? other : tier
  endforeach
  test(name, note_skips, kwargs: entry, priority: 2, timeout: hang_s,
    env: {'QUORATE_SKIPS': skips / tier / name.underscorify()})
endforeach
list_skips = find_program('list_skips')
at_end = {'is_parallel': false, 'priority': -1, 'verbose': true}
test('skipped cases', list_skips, args: skips / 'quick', kwargs: at_end)
test('skipped system cases', list_skips, args: skips / 'system', suite: 'system', kwargs: at_end)

# Only `thorough` lets malloc fill its memory, which also slows the compilers that tests run.
plain_malloc = {'MALLOC_PERTURB_': '0'}
add_test_setup('quick', exclude_suites: ['system', 'slow', 'nightly'], env: plain_malloc,
  is_default: true)
add_test_setup('with_system', exclude_suites: ['slow', 'nightly'], env: plain_malloc)
add_test_setup('thorough', env: {'QUORATE_THOROUGH': '1'}, timeout_multiplier: 4)
