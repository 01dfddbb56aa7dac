#include "sim/store/real/write_load.h"

#include <algorithm>

#include "core/posix/monotonic_clock.h"
#include "core/posix/poll_set.h"
#include "core/posix/process.h"
#include "sim/store/real/resp_client.h"

namespace quorate::cli {

namespace {

class LoadLoop {
 public:
  explicit LoadLoop(const WriteLoad& load)
      : load_(load), clients_(static_cast<std::size_t>(load.clients)) {
    for (std::size_t place = 0; place < clients_.size(); ++place) clients_[place].dials = place;
  }

  // False: the load is over.
  bool turn() {
    is_running_ = is_running_ && load_.should_continue();
    const Time now = moment();
    Time next = Time::never();
    for (std::size_t place = 0; place < clients_.size(); ++place) {
      Client& client = clients_[place];
      if (client.waits && now >= client.due) close(client, WriteFate::unanswered, "no answer");
      if (is_running_ && now >= client.due) ask(client);
      if (is_running_ || client.waits) next = std::min(next, client.due);
      set_.watch(place, client.connection ? client.connection->fd() : -1, POLLIN);
    }
    if (next == Time::never()) return false;
    const int ready = set_.wait(std::min(next, now + kSlice));
    set_.each_ready(ready, [this](std::size_t place, short) { receive(clients_[place]); });
    return true;
  }

 private:
  static constexpr Duration kPause = milliseconds(10);  // after a refusal or a lost connection
  static constexpr Duration kSlice = milliseconds(50);

  struct Client {
    std::optional<RespClient> connection;
    std::size_t dials = 0;  // picks the next address
    bool waits = false;     // for the answer to `write`
    std::uint64_t write = 0;
    Time asked_at;
    Time due;  // to give up that write, or to send the next
  };

  void ask(Client& client) {
    try {
      if (!client.connection)
        client.connection.emplace(load_.addresses[client.dials++ % load_.addresses.size()]);
      client.write = writes_++;
      request_.clear();
      load_.encode(client.write, request_);
      client.waits = true;
      client.asked_at = moment();
      client.due = client.asked_at + load_.timeout;
      client.connection->send_encoded(request_, client.due);
    } catch (const ClusterError& error) {
      close(client, WriteFate::lost, error.what());
    }
  }

  void receive(Client& client) {
    std::optional<RespAnswer> answer;
    try {
      answer = client.connection->try_receive();
    } catch (const MalformedAnswer&) {
      return reject(client, std::string(client.connection->unread()));
    } catch (const ClusterError& error) {
      return close(client, WriteFate::lost, error.what());
    }
    if (!answer) return;
    const std::string_view surplus = client.connection->unread();
    if (!client.waits || !surplus.empty())
      return reject(client, answer->text + std::string(surplus));
    if (answer->is_refusal()) return end(client, WriteFate::refused, answer->text);
    if (!answer->is_ok() && !answer->is_uncertain())
      return reject(client,
                    answer->text.empty() ? std::string(to_text(answer->kind)) : answer->text);
    end(client, answer->is_ok() ? WriteFate::ok : WriteFate::timeout, answer->text);
    if (is_running_) ask(client);
  }

  void reject(Client& client, const std::string& answer) {
    load_.on_odd_answer(answer);
    close(client, WriteFate::lost, answer);
  }

  void close(Client& client, WriteFate fate, const std::string& detail) {
    client.connection.reset();
    end(client, fate, detail);
  }

  void end(Client& client, WriteFate fate, const std::string& detail) const {
    const Time now = moment();
    client.due = now + kPause;
    if (!std::exchange(client.waits, false)) return;
    const auto took_us = std::min<std::int64_t>((now - client.asked_at).us(), UINT32_MAX);
    load_.on_end(client.write, {client.asked_at, static_cast<std::uint32_t>(took_us), fate},
                 detail);
  }

  const WriteLoad& load_;
  std::vector<Client> clients_;
  PollSet set_;
  Bytes request_;
  std::uint64_t writes_ = 0;
  bool is_running_ = true;
};

}  // namespace

void run(const WriteLoad& load) {
  raise_descriptor_limit();
  LoadLoop loop(load);
  while (loop.turn()) {
  }
}

}  // namespace quorate::cli
