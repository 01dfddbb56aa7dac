#include "core/base/operations.h"

#include <doctest/doctest.h>

using namespace quorate;

TEST_CASE("operations: the table is in the order of the enumeration") {
  for (const OperationRow& row : kOperations) CHECK(&row_of(row.kind) == &row);
  CHECK(to_text(static_cast<OperationKind>(kOperations.size())) == "?");
}

TEST_CASE("operations: a history records an operation as one with the same word and effect") {
  for (const OperationRow& row : kOperations) {
    const OperationRow& recorded = row_of(row.recorded_as);
    CHECK(recorded.recorded_as == recorded.kind);
    CHECK(recorded.history_word == row.history_word);
    CHECK(recorded.effect == row.effect);
  }
}
