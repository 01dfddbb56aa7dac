#include "sim/store/real/fact_file.h"

#include <doctest/doctest.h>

#include <array>

#include "sim/store/real/processes_fixture.h"

using namespace quorate;
using namespace quorate::cli;

TEST_CASE("fact file: a fact is read once, after the flush") {
  FactFile file;
  FactWriter writer(file.fd());
  writer.add({NodeId(5), Time(50), Fact{FactKind::shipped, NodeId(6), Lsn(3), 4, 7}});
  CHECK(file.read_new().empty());
  writer.flush();
  const std::vector<NodeFact> facts = file.read_new();
  REQUIRE(facts.size() == 1);
  const auto& [node, at, fact] = facts.front();
  CHECK((node == NodeId(5) && at == Time(50) && fact.kind == FactKind::shipped));
  CHECK((fact.peer == NodeId(6) && fact.lsn == Lsn(3) && fact.a == 4 && fact.b == 7));
  CHECK(file.read_new().empty());
}

TEST_CASE("fact file: writers that race and are killed leave whole facts, each one's in order") {
  FactFile file;
  const auto writer_of = [&file](std::uint32_t node) {
    return [&file, node] {
      FactWriter writer(file.fd());
      for (std::uint64_t n = 1; n <= 20'000; ++n) {
        writer.add({NodeId(node), Time(), Fact{FactKind::appended, NodeId(), Lsn(n), 0, n}});
        if (n % 1000 == 0) writer.flush();
      }
    };
  };
  std::array<std::uint64_t, 8> last{};
  for (std::uint32_t node = 0; node < last.size(); node += 2) {
    const off_t before = ::lseek(file.fd(), 0, SEEK_END);
    const Child one(writer_of(node)), other(writer_of(node + 1));
    REQUIRE(comes_true([&] { return ::lseek(file.fd(), 0, SEEK_END) > before; }));
  }
  int wrong = 0;
  for (const auto& [node, at, fact] : file.read_new())
    if (fact.b != ++last.at(node.value()) || fact.lsn != Lsn(fact.b)) ++wrong;
  CHECK(wrong == 0);
  CHECK(last[6] + last[7] > 0);
}
