# sim/linux: the simulated Linux. It knows no test; sim/program/tests has its suite, sim_linux.
subdir('host')
subdir('image')
subdir('interface')
subdir('cpu')
subdir('kernel')
subdir('calls')
subdir('scheduler')

# clang's -Wconversion also covers signs, which the interface of system calls mixes throughout.
linux_args = {'cpp_args': cpp.get_id() == 'clang' ? ['-Wno-sign-conversion'] : []}
# Under the sanitizers, which build with -O1, cold code would not be optimised at all.
linux_cold = (level == '1' ? warm : cold) + linux_args

linux_hot = static_library('linux_hot', cpu_hot_sources, kernel_hot_sources, calls_hot_sources,
  scheduler_hot_sources, kwargs: hot + linux_args, dependencies: common_dep)
linux_dep = declare_dependency(dependencies: harness_dep, link_with: [
  linux_hot,
  static_library('kernel', host_sources, image_sources, interface_sources, cpu_sources,
    kernel_sources, kwargs: linux_cold, dependencies: [common_dep, archive_deps]),
  static_library('calls', calls_sources, scheduler_sources,
    kwargs: linux_cold, dependencies: common_dep)])
