// How a node describes itself to a client, in Redis's form: the answers to INFO, HELLO and COMMAND.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "core/base/bytes.h"
#include "core/protocol/node.h"
#include "core/wire/resp.h"

namespace quorate {

// Lines "name:value", each with CRLF, under a heading. `leader` is the number of the node that
// leads, as far as this one knows, 0: it doesn't; only in the profile replicated_log. `loading` is
// Redis's own name: its client libraries wait for it to become 0.
std::string info_text(const Node& node);

// Appends the map that client libraries read when they begin. `connection` is its number. The role
// is "master" where a client may write, since some libraries write nowhere else.
void write_hello(const Node& node, std::uint64_t connection, RespVersion version, Bytes& to);

std::size_t command_count();

// redis-cli takes its hints and its HELP from this. Appends the documentation of the commands
// named, in any case of letters, or of all commands where none is named. A name that is not known
// is left out, as in Redis.
void write_command_docs(std::span<const std::string_view> names, RespVersion version, Bytes& to);

}  // namespace quorate
