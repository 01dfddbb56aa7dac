// The clients' protocol, RESP2, for a Server. A Replica has no need of this.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace quorate::resp {

enum class Scan { whole, incomplete, malformed };

// Removes the first request from `received`, the bytes that a client has sent, and stores it in
// `request` as one line: `SET k0 v1`. Changes nothing unless the result is Scan::whole.
Scan take_request(std::string& received, std::string& request);

// These return an encoded answer. They correspond to Host's answer_ok(), answer_value() and so on.
std::string ok();
std::string value(std::optional<std::string_view> found);
std::string count(std::int64_t number);
std::string elsewhere(std::uint32_t leader = 0);
std::string unknown();
std::string not_understood(std::string_view why);

}  // namespace quorate::resp
