// Is this core busy with something else? Then another one may not be.
//
// Where two cores are two halves of one, a neighbour takes a third of it or more for minutes on
// end. Who measures by the least of many rounds gives each core its share of them.
#pragma once

#include <vector>

namespace quorate::sim {

// While it lives the calling thread stays on one core, until it is told to go on; then it may run
// where it might before.
class EachCore {
 public:
  EachCore();
  EachCore(const EachCore&) = delete;
  EachCore& operator=(const EachCore&) = delete;
  ~EachCore();

  // To the next one, and from the last to the first.
  void go_on();

 private:
  std::vector<int> cores_;
  std::size_t at_ = 0;
};

}  // namespace quorate::sim
