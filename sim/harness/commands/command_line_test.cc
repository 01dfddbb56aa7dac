#include "sim/harness/commands/command_line.h"

#include <doctest/doctest.h>

#include <iostream>
#include <sstream>
#include <stdexcept>

#include "sim/harness/commands/cli.h"
#include "sim/harness/commands/help_text.h"
#include "sim/support/system/argv.h"

namespace quorate::cli {

namespace {

struct BakeArguments {
  std::string dish;
  std::vector<std::string> spices;
  int minutes = 20;
  int grams = 500;
  std::string oven;
  bool is_covered = false;
  bool is_raw = false;
  bool is_old = false;
};

// A program with one command, whose exit code is 42.
struct Kitchen {
  Program program{.name = "kitchen", .help = "Cooks."};
  Command& bake = program.add("bake", "Bake a dish");
  BakeArguments& given =
      bake.calls<BakeArguments>([this](const BakeArguments&) { return outcome(); });
  std::function<int()> outcome = [] { return 42; };
  std::string err;

  Kitchen() {
    bake.add("DISH", &given.dish, "what to bake");
    bake.add("--spice", &given.spices, "what to add").comma_separated();
    bake.add("--minutes", &given.minutes, "how long (default: 20)").within(1, 600);
    bake.add("--grams", &given.grams, "how much").within(10, 1e9);
    bake.add("--oven FUEL", &given.oven, "which oven").one_of({"gas", "wood"});
    bake.add("--covered", &given.is_covered, "with a lid").needs("--oven");
    bake.add("--raw", &given.is_raw, "do not heat it").excludes("--minutes");
    bake.add("--old", &given.is_old, "has no effect").hidden();
  }

  int run(std::vector<std::string> words) {
    words.insert(words.begin(), "kitchen");
    std::vector<char*> argv = sim::argv_of(words);
    std::ostringstream messages;
    std::streambuf* const real = std::cerr.rdbuf(messages.rdbuf());
    const int code = run_program(program, static_cast<int>(words.size()), argv.data());
    std::cerr.rdbuf(real);
    err = messages.str();
    return code;
  }
};

TEST_CASE("command line: values reach their variables, and the action gives the exit code") {
  Kitchen kitchen;
  CHECK(kitchen.run({"bake", "--spice", "salt,sage", "--spice", "dill", "pie", "--old"}) == 42);
  CHECK(kitchen.given.dish == "pie");
  CHECK(kitchen.given.spices == std::vector<std::string>{"salt", "sage", "dill"});
  CHECK(kitchen.given.minutes == 20);
  CHECK(kitchen.given.is_old);
}

TEST_CASE("command line: wrong words are refused in the program's name") {
  const std::pair<std::vector<std::string>, std::string> cases[] = {
      {{"bkae"}, R"(there is no command "bkae"; did you mean "bake"?)"},
      {{"bake", "--ovne=gas"}, R"(bake: there is no option "--ovne"; did you mean "--oven"?)"},
      {{"bake", "--oldd"}, "bake: there is no option \"--oldd\"\nSee 'kitchen bake --help'.\n"},
      {{"bake", "--minutes", "0"}, "bake: --minutes: "},
      {{"bake", "--oven", "solar"}, "bake: --oven: "},
      {{"bake", "--covered"}, "bake: --covered requires --oven"},
      {{"bake", "--raw", "--minutes", "5"}, "bake: --minutes excludes --raw"},
      {{"bake", ""}, "DISH: the value is empty"}};
  for (const auto& [words, message] : cases) {
    Kitchen kitchen;
    CHECK(kitchen.run(words) == kBadInput);
    CHECK_MESSAGE(kitchen.err.starts_with("kitchen: " + message), kitchen.err);
  }
}

TEST_CASE("command line: the default command runs without arguments, or with an option first") {
  Kitchen kitchen;
  kitchen.program.default_command = "bake";
  CHECK(kitchen.run({}) == 42);
  CHECK(kitchen.run({"--minutes", "5"}) == 42);
  CHECK(kitchen.given.minutes == 5);
  CHECK(kitchen.run({"pie"}) == kBadInput);
}

TEST_CASE("command line: the words after -- arrive unchanged") {
  Kitchen kitchen;
  std::vector<std::string> rest;
  kitchen.bake.after_dashes = &rest;
  CHECK(kitchen.run({"bake", "pie", "--", "[a,b]", "", "--raw", "--"}) == 42);
  CHECK(rest == std::vector<std::string>{"[a,b]", "", "--raw", "--"});
  CHECK((kitchen.given.dish == "pie" && !kitchen.given.is_raw));
}

TEST_CASE("command line: the help has each heading once, with all of its options") {
  Program program{.name = "kitchen", .help = "Cooks."};
  Command& boil = program.add("boil", "Boil");
  bool flag = false;
  for (const auto& [heading, option] :
       {std::pair{"Pot", "--lid"}, {"Heat", "--low"}, {"Pot", "--big"}}) {
    boil.group(heading);
    boil.add(option, &flag, "x");
  }
  CHECK(help_of(program, boil) == R"(Boil

Usage: kitchen boil [OPTIONS]

Pot:
  --lid                   x
  --big                   x

Heat:
  --low                   x
)");
}

TEST_CASE("command line: exceptions become exit codes") {
  Kitchen kitchen;
  kitchen.outcome = []() -> int { throw BadInput("no flour"); };
  CHECK(kitchen.run({"bake"}) == kBadInput);
  CHECK(kitchen.err == "kitchen: no flour\n");
  kitchen.outcome = []() -> int { throw UsageError("no dish"); };
  CHECK(kitchen.run({"bake"}) == kBadInput);
  CHECK(kitchen.err == "kitchen: bake: no dish\nSee 'kitchen bake --help'.\n");
  kitchen.outcome = []() -> int { throw std::logic_error("burnt"); };
  CHECK(kitchen.run({"bake"}) == kOurBug);
}

TEST_CASE("command line: the help gives ranges and relations, and omits hidden options") {
  const Kitchen kitchen;
  CHECK(usage_of(kitchen.bake) == "bake [OPTIONS] [DISH]");
  std::string shown;
  for (const Option& option : shown_options(kitchen.bake))
    shown += option.name + "|" + option.value_name + "|" + option.help + "\n";
  CHECK(shown ==
        "DISH||what to bake\n"
        "--spice|SPICE|what to add\n"
        "--minutes|N|how long (default: 20; 1 to 600)\n"
        "--grams|N|how much (at least 10)\n"
        "--oven|FUEL|which oven\n"
        "--covered||with a lid (needs --oven)\n"
        "--raw||do not heat it\n");
}

}  // namespace

}  // namespace quorate::cli
