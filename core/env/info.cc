#include "core/env/info.h"

#include <algorithm>
#include <array>
#include <string_view>

#include "core/protocol/founding.h"

namespace quorate {

namespace {

std::string_view role_of(const Node& node) {
  if (node.leads()) return "leader";
  return node.stands() ? "candidate" : "follower";
}

struct Argument {
  std::string_view name;
  std::string_view type;  // key, string or integer, as Redis names them
  std::string_view flag = {};
};

struct CommandDoc {
  std::string_view name;
  std::string_view group;
  std::string_view summary;
  std::array<Argument, 4> arguments = {};  // up to the first without a name

  std::span<const Argument> given() const {
    const auto is_none = [](const Argument& argument) { return argument.name.empty(); };
    return {arguments.begin(), std::find_if(arguments.begin(), arguments.end(), is_none)};
  }
};

constexpr Argument kKey{"key", "key"};
constexpr Argument kValue{"value", "string"};

constexpr CommandDoc kCommands[] = {
    {"get", "string", "Reads the value of a key.", {kKey}},
    {"set",
     "string",
     "Writes the value of a key; with NX, only if the key does not exist.",
     {kKey, kValue, {"NX", "string", "optional"}}},
    {"setnx", "string", "Sets a key unless it exists; returns 0 if it does.", {kKey, kValue}},
    {"cas",
     "string",
     "Sets the key to `to` if its value is `from`; otherwise returns 0.",
     {kKey, {"from", "string"}, {"to", "string"}}},
    {"incr", "string", "Adds 1 to the integer at a key, and returns the sum.", {kKey}},
    {"incrby",
     "string",
     "Adds to the integer at a key, and returns the sum.",
     {kKey, {"increment", "integer"}}},
    {"append", "string", "Appends to the value of a key, and returns its length.", {kKey, kValue}},
    {"del", "generic", "Deletes a key.", {kKey}},
    {"once",
     "generic",
     "Makes a write take effect once, however often it is sent.",
     {{{"client", "integer"},
       {"sequence", "integer"},
       {"command", "string"},
       {"argument", "string", "multiple"}}}},
    {"ping", "connection", "Answers PONG, or the message.", {{{"message", "string", "optional"}}}},
    {"echo", "connection", "Answers the message.", {{{"message", "string"}}}},
    {"hello",
     "connection",
     "Chooses RESP2 or RESP3 for this connection, and describes the server.",
     {{{"protover", "integer", "optional"}}}},
    {"quit", "connection", "Ends the connection."},
    {"client",
     "connection",
     "SETNAME and SETINFO are accepted and ignored.",
     {{{"subcommand", "string"}, {"argument", "string", "multiple"}}}},
    {"info", "server", "Reports this node's state."},
    {"command",
     "server",
     "DOCS describes the commands, COUNT counts them.",
     {{{"subcommand", "string", "optional"}}}},
};

bool is_one_of(std::string_view name, std::span<const std::string_view> names) {
  const auto is_same = [](char known, char given) {
    return known == (given >= 'A' && given <= 'Z' ? given - 'A' + 'a' : given);
  };
  return std::any_of(names.begin(), names.end(), [&](std::string_view given) {
    return std::equal(name.begin(), name.end(), given.begin(), given.end(), is_same);
  });
}

void write_line(std::string_view name, std::string_view value, Bytes& to) {
  encode_bulk(to, name);
  encode_bulk(to, value);
}

void write_argument(const Argument& argument, RespVersion version, Bytes& to) {
  encode_map_header(to, argument.flag.empty() ? 3 : 4, version);
  write_line("name", argument.name, to);
  write_line("type", argument.type, to);
  write_line("display_text", argument.name, to);
  if (argument.flag.empty()) return;
  encode_bulk(to, "flags");
  encode_array_header(to, 1);
  encode_simple(to, argument.flag);
}

void write_doc(const CommandDoc& doc, RespVersion version, Bytes& to) {
  const std::span<const Argument> arguments = doc.given();
  encode_bulk(to, doc.name);
  encode_map_header(to, arguments.empty() ? 2 : 3, version);
  write_line("summary", doc.summary, to);
  write_line("group", doc.group, to);
  if (arguments.empty()) return;
  encode_bulk(to, "arguments");
  encode_array_header(to, arguments.size());
  for (const Argument& argument : arguments) write_argument(argument, version, to);
}

}  // namespace

std::string info_text(const Node& node) {
  const NodeConfig& config = node.config();
  const ReplicatedLog& log = node.log();
  const bool elects = config.elects();
  std::string text = "# Replication\r\n";
  const auto line = [&text](std::string_view name, std::string_view value) {
    text.append(name).append(":").append(value).append("\r\n");
  };
  const auto number = [&line](std::string_view name, std::uint64_t value) {
    line(name, std::to_string(value));
  };
  line("role", role_of(node));
  number("node", config.id.value());
  number("members", config.members);
  if (elects) {
    line("profile", to_text(config.profile));
    line("election_rule", to_text(config.election));
    number("leader", node.leader().value());
    if (!node.identity().is_none()) line("cluster_identity", identity_text(node.identity()));
  } else {
    line("quorum_rule", to_text(config.quorum));
  }
  number("loading", node.is_loading() ? 1 : 0);
  number("generation", log.generation().value());
  number("last_lsn", log.last().value());
  number("durable_lsn", log.durable().value());
  number("applied_lsn", log.applied().value());
  if (elects || node.leads()) number("high_water_mark", node.high_water_mark().value());
  if (elects) {
    const Wal& wal = log.wal();
    text += "# Snapshot\r\n";
    number("snapshot_lsn", wal.snapshot().lsn.value());
    number("snapshot_bytes", wal.snapshot().size);
    number("low_water_mark", wal.base().value());
    number("log_bytes", (wal.end() - wal.begin()).value());
  }
  text += "# Keyspace\r\n";
  number("keys", log.state().size() - (elects && log.state().find(kIdentityKey) ? 1 : 0));
  if (elects) number("sessions", log.sessions().size());
  return text;
}

void write_hello(const Node& node, std::uint64_t connection, RespVersion version, Bytes& to) {
  const bool takes_writes = node.config().elects() || node.leads();
  encode_map_header(to, 7, version);
  write_line("server", "quorate", to);
  write_line("version", node.config().release, to);
  encode_bulk(to, "proto");
  encode_integer(to, version == RespVersion::three ? 3 : 2);
  encode_bulk(to, "id");
  encode_integer(to, static_cast<std::int64_t>(connection));
  write_line("mode", "standalone", to);
  write_line("role", takes_writes ? "master" : "replica", to);
  encode_bulk(to, "modules");
  encode_array_header(to, 0);
}

std::size_t command_count() { return std::size(kCommands); }

void write_command_docs(std::span<const std::string_view> names, RespVersion version, Bytes& to) {
  const auto is_asked = [names](const CommandDoc& doc) {
    return names.empty() || is_one_of(doc.name, names);
  };
  const auto count = std::count_if(std::begin(kCommands), std::end(kCommands), is_asked);
  encode_map_header(to, static_cast<std::size_t>(count), version);
  for (const CommandDoc& doc : kCommands)
    if (is_asked(doc)) write_doc(doc, version, to);
}

}  // namespace quorate
