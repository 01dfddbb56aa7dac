// What the clients saw, kept as it happens, and the search for an order that explains it: as
// registers, or by the model of a user's workload.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/text_numbers.h"
#include "sim/client/request.h"
#include "sim/linear/judge.h"
#include "sim/linear/model.h"

namespace quorate::sim {

using WriteId = std::pair<ClientId, std::uint64_t>;  // session and sequence

class ClientHistory {
 public:
  // A second or two. Nearly all histories need no more than one try per write.
  static constexpr std::uint64_t kMostTries = 300'000;

  explicit ClientHistory(std::uint64_t most_tries = kMostTries)
      : judge_(linear::Limits{.first_bad_tries = most_tries}) {}

  // `model`: null for registers. It must stay until the next begin().
  void begin(std::uint32_t clients, const linear::Model* model = nullptr);
  void began(const Request& request);
  void ended(const Request& request, const Answer& answer, Time at);
  // A hint at the order of the requests: the command that was carried out as the index-th.
  void carried_out(std::uint64_t index, std::string_view command);

  // Of registers, and of a request that is open or has just ended. Keys are numbered from 0.
  linear::Key key_of(const Request& request) const { return history_.operations[id(request)].key; }
  // Whether the read found what only its own client has written, and only after the read began.
  bool found_own_later(const Request& read) const;

  struct Finding {
    bool is_undecided = false;       // the search was given up: nothing is known
    std::string contradiction = {};  // in words; empty: none was found
    Time at = {};                    // when the last of its operations ended
    std::vector<linear::OpId> operations = {};
  };
  // `likely`: the order of the writes that is tried first on keys with updates.
  Finding judge(std::span<const WriteId> likely = {}) const;
  bool has_updates() const { return has_updates_; }
  const linear::History& history() const { return history_; }

 private:
  struct Span {
    std::uint32_t client = 0;
    Time began_at;
    Time ended_at;
    WriteId write = {};
  };

  linear::OpId id(const Request& request) const { return open_[request.client][request.place]; }
  linear::Value value_of(std::string_view text) { return values_.number(text) + kFirstValue; }
  std::vector<linear::OpId> operations_of(std::span<const WriteId> writes) const;
  Time last_end(const std::vector<linear::OpId>& operations) const;
  std::string words(linear::OpId op) const;
  std::string shown(linear::Value value) const;

  static constexpr linear::Value kFirstValue = linear::kNull + 1;

  const linear::Model* model_ = nullptr;
  linear::ModelHistory commands_;  // where there is a model
  linear::History history_;        // where there is none
  mutable linear::Judge judge_;    // keeps its storage
  bool has_updates_ = false;
  TextNumbers keys_, values_;
  std::vector<std::vector<linear::OpId>> open_;  // by client and place
  std::vector<Span> spans_;                      // by operation
};

}  // namespace quorate::sim
