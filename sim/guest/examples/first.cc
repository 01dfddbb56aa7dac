// Node 1 takes every request, and answers when a majority has it on disk. Sound? Run it.
#include <quorate/registers.h>
#include <quorate/test.h>

#include <algorithm>
#include <map>

using namespace quorate;

struct Primary : Replica {
  std::vector<std::string> log;
  std::map<Node, std::size_t> has;           // entries of the log, by node
  std::map<std::size_t, RequestId> waiting;  // by place in the log
  std::size_t done = 0;
  Registers registers;

  void start(Host& host, std::span<const Text> records) override {
    log.assign(records.begin(), records.end());
    on_timer(host);
  }
  void on_request(Host& host, const RequestId& id, Text command) override {
    if (host.self() != 1) return host.answer_elsewhere(id, 1);
    if (command.starts_with("GET")) return registers.read(host, command, id);
    waiting[log.size()] = id;
    host.append(log.emplace_back(command));
    on_timer(host);
  }
  void on_timer(Host& host) override {  // sends what the others lack
    for (Node n = 2; host.self() == 1 && n <= host.members(); ++n)
      for (auto i = has[n]; i < log.size(); ++i) host.send(n, std::to_string(i) + " " + log[i]);
    host.wake_after(std::chrono::milliseconds(50));
  }
  void on_message(Host& host, Node from, Text message) override {
    const std::size_t place = std::stoul(std::string(message));
    if (host.self() != 1) {
      if (place == log.size()) host.append(log.emplace_back(message.substr(message.find(' ') + 1)));
      return host.send(1, std::to_string(log.size()));
    }
    has[from] = place, has[1] = log.size();
    const auto is_held = [&](auto& of) { return of.second > done; };
    for (; std::ranges::count_if(has, is_held) * 2 > host.members(); ++done)
      registers.apply(host, done + 1, log[done], waiting[done]);
  }
};

int main(int argc, char** argv) { return test_main<Primary>(argc, argv); }
