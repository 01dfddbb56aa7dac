// The answer to COMMAND DOCS, from which redis-cli takes its hints and its HELP.
#pragma once

#include <cstddef>
#include <span>
#include <string_view>

#include "core/base/bytes.h"
#include "core/wire/resp.h"

namespace quorate {

std::size_t command_count();

// Appends the documentation of the commands named, in any case of letters, or of all commands where
// none is named. A name that is not known is left out, as in Redis.
void write_command_docs(std::span<const std::string_view> names, RespVersion version, Bytes& to);

}  // namespace quorate
