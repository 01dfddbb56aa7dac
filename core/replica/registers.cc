#include <quorate/registers.h>
#include <quorate/resp.h>
#include <quorate/words.h>

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "core/base/parse_number.h"

namespace quorate {

namespace {

// The first words of a command. Every node parses every command, and most have only plain words,
// which need no copy.
class Command {
 public:
  explicit Command(std::string_view text) {
    if (std::ranges::any_of(text, [](char c) { return c != ' ' && c <= '\''; })) {
      unquoted_ = words(text);
      for (const std::string& word : unquoted_) add(word);
      return;
    }
    for (const char *at = text.begin(), *end = at; end != text.end(); at = end + 1) {
      end = std::find(at, text.end(), ' ');
      if (end != at) add({at, end});
    }
  }

  std::string_view operator[](std::size_t nth) const { return first_[nth]; }
  // As redis-cli and its users write it: in either case.
  bool is(std::string_view verb, std::size_t size) const {
    return size_ == size &&
           std::ranges::equal(first_[0], verb, {}, [](char c) { return c & ~0x20; });
  }

 private:
  void add(std::string_view word) {
    if (size_ < first_.size()) first_[size_] = word;
    ++size_;
  }

  std::vector<std::string> unquoted_;
  std::array<std::string_view, 4> first_;
  std::size_t size_ = 0;
};

}  // namespace

void Registers::Answer::send(Host& host, const RequestId& to) const {
  switch (kind) {
    case Kind::ok: return host.answer_ok(to);
    case Kind::value: return host.answer_value(to, value);
    case Kind::count: return host.answer_count(to, count);
    case Kind::not_understood: return host.answer_not_understood(to, *value);
    case Kind::unknown: return host.answer_unknown(to);
  }
}

std::string Registers::Answer::bytes() const {
  switch (kind) {
    case Kind::ok: return resp::ok();
    case Kind::value: return resp::value(value);
    case Kind::count: return resp::count(count);
    case Kind::unknown: return resp::unknown();
    case Kind::not_understood: break;
  }
  return resp::not_understood(*value);
}

Registers::Answer Registers::apply(std::string_view command) {
  const OnceRequest once = split_once(command);
  if (once.client == 0) return execute(command);
  Session& session = sessions_[once.client];
  if (once.serial < session.serial) return {Answer::Kind::unknown};
  if (once.serial > session.serial) session = {once.serial, execute(once.command)};
  return session.answer;
}

Registers::Answer Registers::execute(std::string_view command) {
  const Command said(command);
  if (said.is("SET", 3)) {
    values_[std::string(said[1])] = said[2];
    return {};
  }
  if (said.is("DEL", 2))
    return {
        Answer::Kind::count, {}, static_cast<std::int64_t>(values_.erase(std::string(said[1])))};
  const bool is_get = said.is("GET", 2);
  if (!is_get && !said.is("CAS", 4))
    return {Answer::Kind::not_understood,
            "registers know SET key value, GET key, DEL key and CAS key old new"};
  const auto found = values_.find(said[1]);
  if (is_get)
    return {Answer::Kind::value,
            found == values_.end() ? std::nullopt : std::optional<std::string>(found->second)};
  const bool is_swapped = found != values_.end() && found->second == said[2];
  if (is_swapped) found->second = said[3];
  return {Answer::Kind::count, {}, is_swapped ? 1 : 0};
}

void Registers::apply(Host& host, std::uint64_t index, std::string_view command,
                      const RequestId& asker) {
  host.applied(index, command);
  apply(command).send(host, asker);
}

void Registers::read(Host& host, std::string_view command, const RequestId& asker) const {
  const Command said(command);
  if (!said.is("GET", 2)) return host.answer_not_understood(asker, "not a GET");
  const auto found = values_.find(said[1]);
  if (found == values_.end()) return host.answer_value(asker, std::nullopt);
  host.answer_value(asker, found->second);
}

// A line of keys and values, and a line for each session. Within a word a line end is escaped.
std::string Registers::save() const {
  std::string saved;
  for (const auto& [key, value] : values_) {
    append_word(saved, key);
    append_word(saved, value);
  }
  for (const auto& [client, session] : sessions_) {
    const Answer& answer = session.answer;
    saved += '\n' + request_of({std::to_string(client), std::to_string(session.serial),
                                std::to_string(static_cast<int>(answer.kind)),
                                std::to_string(answer.count)});
    if (answer.value) append_word(saved, *answer.value);
  }
  return saved;
}

void Registers::load(std::string_view saved) {
  values_.clear();
  sessions_.clear();
  const auto take_line = [&saved] {
    const std::string_view line = saved.substr(0, saved.find('\n'));
    saved.remove_prefix(std::min(saved.size(), line.size() + 1));
    return words(line);
  };
  const std::vector<std::string> all = take_line();
  for (std::size_t i = 0; i + 1 < all.size(); i += 2) values_[all[i]] = all[i + 1];
  while (!saved.empty()) {
    const std::vector<std::string> said = take_line();
    if (said.size() < 4) continue;
    const auto number = [](const auto& word) { return parse_number<std::uint64_t>(word).value(); };
    const std::int64_t count = parse_number<std::int64_t>(said[3]).value();
    Answer answer{static_cast<Answer::Kind>(number(said[2])), {}, count};
    if (said.size() > 4) answer.value = said[4];
    sessions_[number(said[0])] = {number(said[1]), std::move(answer)};
  }
}

}  // namespace quorate
