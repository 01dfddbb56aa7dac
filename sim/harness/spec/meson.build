# sim/harness/spec: a scenario as data.
spec_sources = files('fault_kinds.cc')
