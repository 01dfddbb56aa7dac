// A folder in which tests run test suites under `quorate test`.
#pragma once

#include <nlohmann/json.hpp>

#include "sim/program/tests/programs_fixture.h"

class Suites : public Programs {
 public:
  int sweep(const std::string& arguments) { return run("$Q test --jobs 1 " + arguments); }

  // "exit 1; TestA failed; TestB skipped (no database)"
  std::string outcomes(const std::string& arguments, const std::string& before = "") {
    std::string text =
        "exit " + std::to_string(run(before + " $Q test --jobs 1 --json " + arguments));
    if (out.empty()) return text + ": " + err;
    const nlohmann::json result = nlohmann::json::parse(out);
    for (const nlohmann::json& test : result.at("scenarios")) {
      const std::string reason = test.value("skip_reason", "");
      text += "; " + test.value("file", "") + ' ' + test.value("outcome", "") +
              (reason.empty() ? "" : " (" + reason + ')');
    }
    return text;
  }

  // Returns the last `quorate run` command in the report, with `options` added.
  std::string printed_command(const std::string& options = "") const {
    const std::size_t at = out.rfind(" --test ");
    REQUIRE_MESSAGE(at != out.npos, out, err);
    return "$Q run " + options + out.substr(at, out.find('\n', at) - at);
  }
  bool mentions(const std::string& part) const { return (out + err).find(part) != out.npos; }
};
