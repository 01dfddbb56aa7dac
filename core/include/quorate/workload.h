// A workload with operations of your own: the clients' requests, and the answers that a correct
// cluster may give.
//
// By default, clients send register operations: SET, GET, DEL and CAS.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

namespace quorate {

class Workload {
 public:
  // Returns a new random number at each call, drawn from the run's seed.
  using Dice = std::function<std::uint64_t()>;

  virtual ~Workload() = default;

  // Returns request `number` (0, 1, ...) of `client`. The result must depend only on the arguments.
  virtual std::string ask(const Dice& dice, std::uint32_t client, std::uint64_t number) const = 0;

  // The functions below are a sequential model of the replicated state. The simulator searches for
  // an order of all requests, consistent with their times, in which the model allows each answer.
  // The search is much shorter if the replicas pass the requests to applied() unchanged.

  // Returns the object that `request` concerns. Each object is checked separately, which is much
  // faster.
  virtual std::string object(const std::string& /*request*/) const { return {}; }
  // The state of an object before all requests.
  virtual std::string begins() const { return {}; }
  // Returns whether `request` may get `answer` in `state`, and if so, updates `state`. An answer is
  // "OK", the value, "" for no value, or a number. If `answer` is null, the client never learned
  // the outcome: assume that the request takes effect now.
  virtual bool allows(std::string& state, const std::string& request,
                      const std::string* answer) const = 0;
  // Returns whether `request` could still get `answer` after other requests have changed `state`.
  // True is always safe. Returning false where that is certain (a counter never goes down) speeds
  // up the check of long histories.
  virtual bool may_answer_later(const std::string& /*state*/, const std::string& /*request*/,
                                const std::string& /*answer*/) const {
    return true;
  }
};

}  // namespace quorate
