# sim/guest/examples/raft: a whole Raft, and a bench of bugs.
examples += {'raft': files('main.cc')}
