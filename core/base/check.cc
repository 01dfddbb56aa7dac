#include "core/base/check.h"

#include <quorate/result.h>

#include <string>

namespace quorate {

void invariant_broken(const char* file, int line, const char* condition, const char* sentence) {
  throw InvariantBroken(std::string(sentence) + " [" + condition + ", " + file + ":" +
                        std::to_string(line) + "]");
}

void result_misused(bool holds_value) {
  throw InvariantBroken(holds_value ? "a result's error is asked for, but it holds a value"
                                    : "a result's value is asked for, but it holds an error");
}

}  // namespace quorate
