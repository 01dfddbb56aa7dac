// A Range and a Delay in JSON: a whole number, or {"min": .., "max": ..}.
//
// The field tables find these overloads by argument-dependent lookup.
#pragma once

#include "sim/json/shape.h"
#include "sim/spec/scenario.h"

namespace quorate::sim {

reading::JsonValue write_value(const Range& value);
reading::JsonValue write_value(const Delay& value);

namespace reading {

void read_value(const JsonValue& value, const Place& at, const Shape& shape, Range& into);
void read_value(const JsonValue& value, const Place& at, const Shape& shape, Delay& into);

}  // namespace reading
}  // namespace quorate::sim
