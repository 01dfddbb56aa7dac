#include "sim/program/real/stream.h"

#include "sim/harness/world/cannot_run.h"

namespace quorate::sim::program::real {

namespace {

constexpr std::size_t kPipeBytes = 1 << 16, kMostUnread = 64 << 20;

class StreamChannel final : public Channel {
 public:
  StreamChannel(std::shared_ptr<Stream> stream, std::function<void()> close)
      : stream_(std::move(stream)), close_(std::move(close)) {}

  std::size_t send(std::string_view bytes) override {
    if (stream_->is_connecting) return 0;
    stream_->unsent += bytes;
    stream_->flush();
    return bytes.size();
  }
  std::string_view received() const override { return stream_->received; }
  void consume(std::size_t count) override { stream_->received.erase(0, count); }
  State state() const override { return stream_->state; }
  void close() override {
    close_();
    stream_->in.close();
    stream_->out.close();
  }

 private:
  std::shared_ptr<Stream> stream_;
  std::function<void()> close_;
};

}  // namespace

bool Stream::receive() {
  if (!in) return false;
  std::array<char, kPipeBytes> part;
  const ssize_t size = ::read(in.get(), part.data(), part.size());
  if (size < 0 && errno == EAGAIN) return false;
  if (size > 0) {
    received.append(part.data(), size);
    if (received.size() > kMostUnread) throw CannotRun("a program has sent 64 MiB unasked");
    return true;
  }
  state = size == 0 && !is_connecting ? state_at_end : Channel::State::broken;
  in.close();
  out.close();
  return true;
}

void Stream::flush() {
  if (unsent.empty()) return;
  const ssize_t size = ::write(out.get(), unsent.data(), unsent.size());
  if (size >= 0 || errno != EAGAIN) unsent.erase(0, size < 0 ? unsent.size() : size);
}

std::vector<std::string> Stream::take_lines() {
  if (received.size() > 2 * kPipeBytes || state != Channel::State::open) received += '\n';
  std::vector<std::string> lines;
  std::size_t begin = 0;
  for (std::size_t end = 0; (end = received.find('\n', begin)) != received.npos; begin = end + 1)
    if (end > begin) lines.push_back(received.substr(begin, end - begin));
  received.erase(0, begin);
  return lines;
}

std::unique_ptr<Channel> channel_of(std::shared_ptr<Stream> stream, std::function<void()> close) {
  return std::make_unique<StreamChannel>(std::move(stream), std::move(close));
}

}  // namespace quorate::sim::program::real
