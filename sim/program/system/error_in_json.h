// How a script, which can't parse JSON, tells an error in the body of an HTTP response.
#pragma once

namespace quorate::sim::program {

// A POSIX extended regular expression for a body in lower case. It must agree with HttpInterpreter.
inline constexpr const char* kErrorInJson =
    R"re("err(or[^"]*)?"\s*:\s*([-1-9t]|"[^"]|\[\s*[^][:space:]]|\{\s*"))re";

}  // namespace quorate::sim::program
