#include "core/base/check.h"

#include <quorate/result.h>

#include <string>

#include "core/base/check_hook.h"

namespace quorate {

void (*before_invariant_throws)() = nullptr;

std::string invariant_text(const char* file, int line, const char* condition,
                           const char* sentence) {
  return std::string(sentence) + " [" + condition + ", " + file + ":" + std::to_string(line) + "]";
}

void invariant_broken(const char* file, int line, const char* condition, const char* sentence) {
  if (before_invariant_throws != nullptr) before_invariant_throws();
  throw InvariantBroken(invariant_text(file, line, condition, sentence));
}

void result_misused(bool holds_value) {
  throw InvariantBroken(holds_value ? "a result's error is asked for, but it holds a value"
                                    : "a result's value is asked for, but it holds an error");
}

}  // namespace quorate
