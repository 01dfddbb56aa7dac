#include "sim/program/preflight/node_answers.h"

#include "sim/support/endings/groups.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/table.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::program {
namespace {

bool gives_value(const Reply& read) { return read.kind == Reply::Kind::ok && read.text; }

std::string shown_answer(const System& system, const Reply& reply) {
  constexpr std::size_t kLongest = 34;
  return reply.literal.empty()
             ? "no answer"
             : reading::shown(system.all_secrets.values.hidden_in(trimmed(reply.literal)),
                              kLongest);
}

// The answers do not tell a router from the shard that has the key, so this proposes no address.
std::string choice_of_nodes(const System& system, const std::vector<NodeAnswers>& all) {
  std::vector<std::string> strangers, addresses;
  for (const NodeAnswers& one : all) {
    const std::string name = system.name_of(one.node.value());
    if (one.read.kind == Reply::Kind::ok && !gives_value(one.read)) strangers.push_back(name);
    if (const Endpoint& server = system.nodes[one.node.value() - 1].server; server.is_set())
      addresses.push_back(name + " is at " + to_text(server));
  }
  if (strangers.empty() || std::ranges::none_of(all, gives_value, &NodeAnswers::read)) return {};
  return "The written key has no value at " + join(strangers, ", ") +
         ", which a sweep would call a stale read. If clients should ask only one address, such as "
         "a router's, make that the only "
         R"("server", and put {server} into the client)" +
         (addresses.empty() ? "." : " (" + join(addresses, ", ") + ").");
}

// Ids, times and the names of nodes differ in any case.
std::string choice_of_confirmation(const System& system, const std::vector<NodeAnswers>& all) {
  if (!system.speaks_http() || !system.http_client().statuses.confirmed_body.empty()) return {};
  std::set<std::string> forms;
  for (const NodeAnswers& one : all)
    if (one.write.kind == Reply::Kind::ok)
      forms.insert(endings::without_numbers(one.write.literal));
  if (forms.size() < 2) return {};
  return "The nodes answer a write differently, but each of those statuses confirms it. Give the "
         "client "
         R"("confirmed_body", with words that only a successful write gets.)";
}

std::string choice_of_absence(const System& system, const std::vector<NodeAnswers>& all) {
  const auto odd = std::ranges::find_if(all, gives_value, &NodeAnswers::missing);
  if (odd == all.end() || !system.speaks_http()) return {};
  return "A key that nobody wrote seems to have a value: " + shown_answer(system, odd->missing) +
         R"(. If that means "no value", give the client its status in "missing", )"
         R"(and its words in "missing_body". If it is an error, you need a client program.)";
}

}  // namespace

std::string table_of(const System& system, const std::vector<NodeAnswers>& all) {
  reports::Table table(std::vector(4, reports::Align::left), false);
  table.row({{""}, {"a write"}, {"a read"}, {"a missing key"}});
  for (const NodeAnswers& one : all)
    table.row({system.aims_clients() ? system.name_of(one.node.value()) : "",
               shown_answer(system, one.write), shown_answer(system, one.read),
               shown_answer(system, one.missing)});
  return table.text(0);
}

std::string choices_in(const System& system, const std::vector<NodeAnswers>& all) {
  std::vector choices{choice_of_nodes(system, all), choice_of_confirmation(system, all),
                      choice_of_absence(system, all)};
  std::erase(choices, "");
  return join(choices, " ");
}

}  // namespace quorate::sim::program
