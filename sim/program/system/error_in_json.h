// How the HTTP client and the script of a report tell an error in the body of a response. Some
// servers report one with the status 200, as in {"results": [{"error": "not the leader"}]}.
#pragma once

namespace quorate::sim::program {

// A POSIX extended regular expression for a body in lower case. A script can't parse JSON.
inline constexpr const char* kErrorInJson =
    R"re("err(or[^"]*)?"\s*:\s*([-1-9t]|"[^"]|\[\s*[^][:space:]]|\{\s*"))re";

}  // namespace quorate::sim::program
