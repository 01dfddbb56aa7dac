# Builds the libraries of this source tree for a CMake project that has fetched it, and defines
# quorate::quorate and quorate::serve. See sim/docs/reference/library.md.
#
# Meson does the work while CMake configures, with the project's compiler and CMAKE_CXX_FLAGS, less
# its warnings. The result is installed into the build folder, and used like any installed package.
cmake_minimum_required(VERSION 4.4)
set(QUORATE_MESON_OPTIONS "" CACHE STRING "More options for quorate's meson setup, as a list")
find_program(QUORATE_MESON meson)
if(NOT QUORATE_MESON)
  message(FATAL_ERROR "quorate is built with Meson, which was not found; install meson and ninja")
endif()

function(quorate_meson)
  execute_process(COMMAND "${QUORATE_MESON}" ${ARGN} RESULT_VARIABLE status
    OUTPUT_VARIABLE output ERROR_VARIABLE output)
  if(NOT status EQUAL 0)
    message(FATAL_ERROR "quorate could not be built:\n${output}")
  endif()
endfunction()

function(quorate_build source)
  set(compiler ${CMAKE_CXX_COMPILER_LAUNCHER} "${CMAKE_CXX_COMPILER}")
  list(JOIN compiler "', '" compiler)
  # Meson can't change the compiler of a build folder, so each configuration has its own.
  string(MD5 id "${source} ${compiler} ${CMAKE_CXX_FLAGS} ${QUORATE_MESON_OPTIONS}")
  set(folder "${CMAKE_BINARY_DIR}/quorate-${id}")
  if(NOT EXISTS "${folder}/build/build.ninja")
    message(STATUS "Building quorate, which takes a few minutes the first time")
    file(WRITE "${folder}/compiler.ini" "[binaries]\ncpp = ['${compiler}']\n")
    quorate_meson(setup "${folder}/build" "${source}" --native-file "${folder}/compiler.ini"
      --prefix "${folder}" --libdir lib "-Dcpp_args=${CMAKE_CXX_FLAGS} -w"
      "-Dcpp_link_args=${CMAKE_CXX_FLAGS}" ${QUORATE_MESON_OPTIONS})
  endif()
  quorate_meson(compile -C "${folder}/build" libquorate libquorate-serve)
  quorate_meson(install -C "${folder}/build" --no-rebuild --only-changed --tags devel
    --destdir /)
  set(QUORATE_PACKAGE "${folder}/lib/cmake/quorate" PARENT_SCOPE)
endfunction()

quorate_build("${CMAKE_CURRENT_LIST_DIR}/../..")
include("${QUORATE_PACKAGE}/quorateConfig.cmake")
