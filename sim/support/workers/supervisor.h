// Lets a command cancel any wait for worker processes and receive progress reports, however deeply
// the wait is nested in a search.
#pragma once

#include <functional>
#include <string>
#include <utility>

namespace quorate::sim {

// The reason given for a run that was cancelled.
inline constexpr const char* kCalledOff = "it was interrupted";

// A Supervisor is in force during its lifetime, except while a newer one exists.
class Supervisor {
 public:
  Supervisor(std::function<bool()> calls_off, std::function<void(const std::string&)> tell)
      : calls_off_(std::move(calls_off)), tell_(std::move(tell)) {
    in_force = this;
  }
  ~Supervisor() { in_force = outer_; }
  Supervisor(const Supervisor&) = delete;
  Supervisor& operator=(const Supervisor&) = delete;

  // Returns whether runs are cancelled; once true, it stays true. No run is then waited for, and a
  // single run ends without a verdict.
  static bool calls_off() { return in_force != nullptr && in_force->calls_off_(); }
  // Reports progress. Called repeatedly during a long run; `words` describes that run.
  static void tell(const std::string& words) {
    if (in_force != nullptr) in_force->tell_(words);
  }

 private:
  static inline const Supervisor* in_force = nullptr;

  const Supervisor* const outer_ = in_force;
  std::function<bool()> calls_off_;
  std::function<void(const std::string&)> tell_;
};

}  // namespace quorate::sim
