# sim/search/strategy: which seeds to play. Built and tested as a part of sim/search.
strategy_sources = files(
  'branching.cc',
  'breeder.cc',
  'guide.cc',
  'portfolio.cc',
  'priorities.cc',
  'scout.cc',
  'strategies.cc',
  'traits.cc',
  'uniform.cc',
  'varied.cc',
  'weighted.cc',
)
strategy_tests = ['strategies']
