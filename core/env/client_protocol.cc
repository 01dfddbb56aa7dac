#include "core/env/client_protocol.h"

#include <algorithm>
#include <span>
#include <string>
#include <utility>

#include "core/env/info.h"
#include "core/log/record_codec.h"

namespace quorate {

namespace {

constexpr std::string_view kNoPasswords = "ERR this node has no passwords: connect without one";
constexpr std::string_view kOneDatabase =
    "ERR there is only database 0: no key is read or written until SELECT 0";
constexpr std::string_view kNotAnInteger = "ERR value is not an integer or out of range";

// Requires `name` in capitals, and letters only: they differ from the small ones in one bit.
bool is(std::string_view word, std::string_view name) {
  constexpr unsigned char kCapital = 0xDF;
  return word.size() == name.size() &&
         std::equal(word.begin(), word.end(), name.begin(),
                    [](char c, char capital) { return (c & kCapital) == capital; });
}

[[gnu::noinline]] Command refuse(std::string_view why, Bytes& answer) {
  encode_error(answer, why);
  return {};
}

[[gnu::noinline]] Command wrong_count(std::string_view name, Bytes& answer) {
  std::string small;
  for (const char letter : name) small += static_cast<char>(letter | 0x20);
  return refuse("ERR wrong number of arguments for '" + small + "' command", answer);
}

Command request(OperationKind kind, std::string_view key, std::string_view value, Bytes& answer) {
  if (key.size() > record_format::kMaxKey)
    return refuse("ERR a key has at most 65535 bytes", answer);
  if (value.size() > record_format::kMaxValue)
    return refuse("ERR a value has at most 1048576 bytes", answer);
  return {CommandKind::request, kind, key, value};
}

[[gnu::noinline]] Command compare_and_set(std::string_view key,
                                          std::optional<std::string_view> from, std::string_view to,
                                          Bytes& answer) {
  if (encoded_size(CasValue{from, to}) > record_format::kMaxValue)
    return refuse("ERR the two values of a CAS have at most 1048571 bytes together", answer);
  Command command = request(OperationKind::cas, key, to, answer);
  command.from = from;
  return command;
}

// 1 to 2^63 - 1, as one writes it; 0: it is not.
std::uint64_t session_number(std::string_view text) {
  return static_cast<std::uint64_t>(std::max<std::int64_t>(0, parse_integer(text).value_or(0)));
}

[[gnu::noinline]] Command set_with_options(std::span<const std::string_view> words, Bytes& answer) {
  for (const std::string_view option : words.subspan(3))
    if (!is(option, "NX")) return refuse("ERR SET takes no other option than NX", answer);
  Command command = compare_and_set(words[1], {}, words[2], answer);
  command.is_set_nx = true;
  return command;
}

// The verb, the key, what a CAS expects, and the argument.
Command operation(const OperationRow& row, std::span<const std::string_view> words, Bytes& answer) {
  const bool is_cas = row.kind == OperationKind::cas;
  const bool has_argument = row.argument != OperationRow::Argument::none;
  const std::size_t count = is_cas ? 4 : has_argument ? 3 : 2;
  if (words.size() > count && row.kind == OperationKind::set)
    return set_with_options(words, answer);
  if (words.size() > count && row.kind == OperationKind::del)
    return refuse("ERR DEL takes one key at a time", answer);
  if (words.size() != count) return wrong_count(row.verb, answer);
  if (is_cas) return compare_and_set(words[1], words[2], words[3], answer);
  if (row.argument == OperationRow::Argument::amount && !parse_integer(words[2]))
    return refuse(kNotAnInteger, answer);
  return request(row.kind, words[1], has_argument ? words[2] : std::string_view(), answer);
}

// Nothing: it is no such command.
std::optional<Command> write_command(std::span<const std::string_view> words, Bytes& answer) {
  const std::string_view name = words[0];
  for (const OperationRow& row : kOperations)
    if (is_write(row.kind) && is(name, row.verb)) return operation(row, words, answer);
  if (is(name, "SETNX")) {
    if (words.size() != 3) return wrong_count("setnx", answer);
    return compare_and_set(words[1], {}, words[2], answer);
  }
  if (is(name, "INCR")) {
    if (words.size() != 2) return wrong_count("incr", answer);
    return request(OperationKind::incr, words[1], "1", answer);
  }
  return {};
}

[[gnu::noinline]] Command once_command(std::span<const std::string_view> words, Bytes& answer) {
  if (words.size() < 4) return wrong_count("once", answer);
  const Once once{ClientId(session_number(words[1])), session_number(words[2])};
  if (once.is_none() || once.sequence == 0)
    return refuse("ERR ONCE takes a client and a sequence, both 1 to 9223372036854775807", answer);
  auto command = write_command(words.subspan(3), answer);
  if (!command)
    return refuse("ERR ONCE goes before SET, SETNX, CAS, DEL, INCR, INCRBY and APPEND", answer);
  command->once = once;
  return *command;
}

// Nothing: it is about no key.
std::optional<Command> key_command(std::span<const std::string_view> words, Bytes& answer) {
  const OperationRow& get = row_of(OperationKind::get);
  if (is(words[0], get.verb)) return operation(get, words, answer);
  if (is(words[0], "ONCE")) return once_command(words, answer);
  return write_command(words, answer);
}

Command client_command(const RespArguments& arguments, Bytes& answer) {
  if (arguments.size() < 2) return wrong_count("client", answer);
  const std::string_view name = arguments[1];
  const std::size_t needed = is(name, "SETNAME") ? 3 : is(name, "SETINFO") ? 4 : 0;
  if (needed == 0) return refuse("ERR CLIENT takes SETNAME and SETINFO only", answer);
  if (arguments.size() != needed) return wrong_count("client", answer);
  encode_simple(answer, "OK");
  return {};
}

// HELLO [version [AUTH name password] [SETNAME name]]
Command hello_command(std::span<const std::string_view> words, RespVersion version, Bytes& answer) {
  Command hello{CommandKind::hello, OperationKind::get, {}, {}};
  hello.version = version;
  if (words.size() == 1) return hello;
  if (words[1] != "2" && words[1] != "3")
    return refuse("NOPROTO unsupported protocol version: there are 2 and 3", answer);
  hello.version = words[1] == "3" ? RespVersion::three : RespVersion::two;
  for (words = words.subspan(2); !words.empty(); words = words.subspan(2)) {
    if (is(words[0], "AUTH")) return refuse(kNoPasswords, answer);
    if (!is(words[0], "SETNAME") || words.size() < 2)
      return refuse("ERR HELLO takes a version, and SETNAME with a name", answer);
  }
  return hello;
}

Command command_command(std::span<const std::string_view> words, RespVersion version,
                        Bytes& answer) {
  if (words.size() > 1 && is(words[1], "DOCS"))
    write_command_docs(words.subspan(2), version, answer);
  else if (words.size() > 1 && is(words[1], "COUNT"))
    encode_integer(answer, static_cast<std::int64_t>(command_count()));
  else
    encode_array_header(answer, 0);
  return {};
}

bool is_of_http(std::string_view name) {
  return is(name, "POST") || (name.ends_with(':') && is(name.substr(0, name.size() - 1), "HOST"));
}

// Nothing: it neither opens nor ends a mode.
std::optional<Command> mode_command(std::span<const std::string_view> words, RefusedModes modes,
                                    Bytes& answer) {
  const std::string_view name = words[0];
  if (is(name, "EXEC") || is(name, "DISCARD")) {
    if (!std::exchange(modes.transaction, false))
      encode_error(answer,
                   is(name, "EXEC") ? "ERR EXEC without MULTI" : "ERR DISCARD without MULTI");
    else if (is(name, "EXEC"))
      encode_error(answer, "EXECABORT there are no transactions; nothing since MULTI was done");
    else
      encode_simple(answer, "OK");
  } else if (modes.transaction || is(name, "MULTI")) {
    modes.transaction = true;
    encode_error(answer, "ERR there are no transactions: nothing is done until EXEC or DISCARD");
  } else if (is(name, "SELECT")) {
    modes.database = words.size() != 2 || words[1] != "0";
    if (modes.database)
      encode_error(answer, kOneDatabase);
    else
      encode_simple(answer, "OK");
  } else {
    return {};
  }
  Command command;
  command.modes = modes;
  return command;
}

// What needs no node.
[[gnu::noinline]] Command small_talk(const RespArguments& arguments, RespVersion version,
                                     RefusedModes modes, Bytes& answer) {
  const std::string_view name = arguments[0];
  const std::size_t count = arguments.size();
  if (is(name, "QUIT")) {
    encode_simple(answer, "OK");
    return {CommandKind::quit, OperationKind::get, {}, {}};
  }
  if (is_of_http(name)) return {CommandKind::quit, OperationKind::get, {}, {}};
  if (const auto command = mode_command(arguments, modes, answer)) return *command;
  if (is(name, "PING")) {
    if (count > 2) return wrong_count("ping", answer);
    if (count == 1)
      encode_simple(answer, "PONG");
    else
      encode_bulk(answer, arguments[1]);
    return {};
  }
  if (is(name, "ECHO")) {
    if (count != 2) return wrong_count("echo", answer);
    encode_bulk(answer, arguments[1]);
    return {};
  }
  if (is(name, "INFO")) return {CommandKind::info, OperationKind::get, {}, {}};
  if (is(name, "HELLO")) return hello_command(arguments, version, answer);
  if (is(name, "COMMAND")) return command_command(arguments, version, answer);
  if (is(name, "CLIENT")) return client_command(arguments, answer);
  if (is(name, "AUTH")) return refuse(kNoPasswords, answer);
  constexpr std::size_t kShown = 64;
  std::string why = "ERR unknown command '" + std::string(name.substr(0, kShown)) + "'";
  // This is where redis-benchmark without options ends.
  if (is(name, "LPUSH"))
    why += ": there are only strings; give redis-benchmark -t ping,set,get,incr";
  return refuse(why, answer);
}

std::string not_leader_text(std::uint64_t leader, std::span<const std::string> addresses) {
  const bool is_known = leader <= addresses.size() && !addresses[leader - 1].empty();
  return "NOTLEADER node " + std::to_string(leader) + " leads" +
         (is_known ? ", at " + addresses[leader - 1] : "") + "; nothing was done";
}

}  // namespace

[[gnu::flatten]] Command read_command(const RespArguments& arguments, RespVersion version,
                                      Bytes& answer, RefusedModes modes) {
  if (modes.transaction) return small_talk(arguments, version, modes, answer);
  const std::optional<Command> command = key_command(arguments, answer);
  if (!command) return small_talk(arguments, version, modes, answer);
  if (modes.database && command->kind == CommandKind::request) return refuse(kOneDatabase, answer);
  return *command;
}

Reply as_set_nx(Reply reply) {
  if (reply.kind == ReplyKind::count) reply.kind = reply.count > 0 ? ReplyKind::ok : ReplyKind::nil;
  return reply;
}

void write_reply(const Reply& reply, ByteSpan values, std::span<const std::string> addresses,
                 RespVersion version, Bytes& to) {
  switch (reply.kind) {
    case ReplyKind::ok: return encode_simple(to, "OK");
    case ReplyKind::count: return encode_integer(to, static_cast<std::int64_t>(reply.count));
    case ReplyKind::value:
      return encode_bulk(to, as_text(values.subspan(reply.value_at, reply.value_size)));
    case ReplyKind::nil: return encode_nil(to, version);
    case ReplyKind::timeout:
      return encode_error(to, reply.is_read
                                  ? "TIMEOUT no quorum in time; nothing was read"
                                  : "TIMEOUT no quorum in time; the fate of this write is unknown");
    case ReplyKind::loading:
      return encode_error(to, "LOADING the log is not on a quorum yet; nothing was done");
    case ReplyKind::not_leader:
      if (reply.count == 0)
        return encode_error(to, "NOTLEADER no leader is known; nothing was done");
      return encode_error(to, not_leader_text(reply.count, addresses));
    case ReplyKind::deposed:
      return encode_error(
          to,
          "DEPOSED the leader has stepped down, or is unreachable; the fate of this write is "
          "unknown");
    case ReplyKind::busy:
      return encode_error(to, "TRYAGAIN too many writes wait for their quorum; nothing was done");
    case ReplyKind::disk_full:
      return encode_error(to, "DISKFULL there is no room for this write; nothing was done");
    case ReplyKind::damaged:
      return encode_error(to,
                          "TRYAGAIN this came damaged to the leader, or from it; nothing was done");
    case ReplyKind::not_an_integer: return encode_error(to, kNotAnInteger);
    case ReplyKind::overflow: return encode_error(to, "ERR increment or decrement would overflow");
    case ReplyKind::too_long:
      return encode_error(to, "ERR string exceeds maximum allowed size (1048576 bytes)");
    case ReplyKind::old_sequence:
      return encode_error(
          to, "OLDSEQUENCE this session has gone on to a later sequence; nothing was done now");
    case ReplyKind::no_session:
      return encode_error(to,
                          "NOSESSION this session was dropped, or one with a greater number was; "
                          "nothing was done now; a new one is numbered above " +
                              std::to_string(reply.count));
  }
}

}  // namespace quorate
