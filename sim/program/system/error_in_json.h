// How a script, which can't parse JSON, tells an error in the body of an HTTP response.
#pragma once

namespace quorate::sim::program {

// A POSIX extended regular expression for a body in lower case. It knows the keys and values that
// HttpInterpreter takes for errors, but also matches them in a nested object, or beside a value.
inline constexpr const char* kErrorInJson =
    R"re("err(or[^"]*)?"\s*:\s*([-1-9t]|"[^"]|\[\s*[^][:space:]]|\{\s*"))re";

}  // namespace quorate::sim::program
