// Registers without a leader (Attiya, Bar-Noy and Dolev, 1995): any node reads and writes, by
// asking a majority. A read writes back what it has found before it answers. With NO_WRITE_BACK=1
// in the environment it does not, a mistake that many have made, and a sweep finds it.
#include <quorate/test.h>
#include <quorate/words.h>

#include <algorithm>
#include <cstdlib>
#include <map>
#include <set>

using namespace quorate;

namespace {

// The newest of two values of a register is that with the greater number; of equal numbers, that of
// the node with the greater one.
struct Version {
  std::uint64_t number = 0;
  Host::Node by = 0;
  std::string value;  // "": none
  auto operator<=>(const Version&) const = default;
};

std::vector<std::string> operator+(std::vector<std::string> words, const Version& version) {
  words.insert(words.end(),
               {std::to_string(version.number), std::to_string(version.by), version.value});
  return words;
}

Version version_in(const std::vector<std::string>& words, std::size_t at) {
  return {std::stoull(words[at]), static_cast<Host::Node>(std::stoul(words[at + 1])),
          words[at + 2]};
}

template <bool kWritesBack>
class Register final : public Replica {
 public:
  void start(Host& host, std::span<const Text> records) override {
    last_ = host.random();  // late answers to the rounds of an earlier life must match none
    for (const Text record : records) {  // key and version
      const std::vector<std::string> said = words(record);
      held_[said[0]] = std::max(held_[said[0]], version_in(said, 1));
    }
  }

  // A round first asks a majority for its newest version, then writes one to a majority.
  void on_request(Host& host, const RequestId& id, Text command) override {
    const std::vector<std::string> said = words(command);
    Round& round = rounds_[++last_];
    round = {id, said[0], said[1], said[0] == "SET" ? said[2] : "", true, {}, {}};
    host.send_others(request_of({"ask", std::to_string(last_), round.key}));
    heard(host, host.self(), last_, held_[round.key]);
  }

  void on_message(Host& host, Node from, Text message) override {
    const std::vector<std::string> said = words(message);
    const std::uint64_t round = std::stoull(said[1]);
    if (said[0] == "ask")
      host.send(from, request_of(std::vector<std::string>{"newest", said[1]} + held_[said[2]]));
    if (said[0] == "newest") heard(host, from, round, version_in(said, 2));
    if (said[0] == "write") {
      hold(host, said[2], version_in(said, 3));
      host.send(from, request_of({"written", said[1]}));
    }
    if (said[0] == "written") written(host, from, round);
  }

 private:
  struct Round {
    RequestId id;
    std::string verb, key, value;
    bool is_asking = true;
    Version newest;
    std::set<Node> from;  // that have answered
  };

  void hold(Host& host, const std::string& key, const Version& version) {
    if (version <= held_[key]) return;
    held_[key] = version;
    host.append(request_of(std::vector<std::string>{key} + version));
  }

  void heard(Host& host, Node from, std::uint64_t number, const Version& version) {
    const auto found = rounds_.find(number);
    if (found == rounds_.end() || !found->second.is_asking) return;
    Round& round = found->second;
    round.from.insert(from);
    round.newest = std::max(round.newest, version);
    if (2 * round.from.size() <= host.members()) return;
    if (round.verb != "GET") {
      // Above what this node holds, too: another of its rounds may have written in the meantime.
      const std::uint64_t newest = std::max(round.newest.number, held_[round.key].number);
      round.newest = {newest + 1, host.self(), round.value};
    } else if (!kWritesBack) {
      return answer(host, number);
    }
    round.is_asking = false;
    round.from.clear();
    hold(host, round.key, round.newest);
    host.send_others(request_of(
        std::vector<std::string>{"write", std::to_string(number), round.key} + round.newest));
    written(host, host.self(), number);
  }

  void written(Host& host, Node from, std::uint64_t number) {
    const auto found = rounds_.find(number);
    if (found == rounds_.end() || found->second.is_asking) return;
    found->second.from.insert(from);
    if (2 * found->second.from.size() > host.members()) answer(host, number);
  }

  void answer(Host& host, std::uint64_t number) {
    const Round round = rounds_[number];
    rounds_.erase(number);
    if (round.verb != "GET") return host.answer_ok(round.id);
    if (round.newest.value.empty()) return host.answer_value(round.id, std::nullopt);
    host.answer_value(round.id, round.newest.value);
  }

  std::map<std::string, Version> held_;
  std::map<std::uint64_t, Round> rounds_;
  std::uint64_t last_ = 0;
};

}  // namespace

int main(int argc, char** argv) {
  Testing testing;
  testing.make = [] { return std::make_unique<Register<true>>(); };
  if (std::getenv("NO_WRITE_BACK") != nullptr)
    testing.make = [] { return std::make_unique<Register<false>>(); };
  testing.has_cas = false;  // that needs consensus
  return test_main(argc, argv, testing);
}
