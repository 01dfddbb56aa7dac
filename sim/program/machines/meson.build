# sim/program/machines: the interface between the test of a system and its two backends.
machines_sources = files('first_start.cc')
machines_hot_sources = files('leader_guess.cc')

program_tests += {'sim/program/machines': ['leader_guess']}
