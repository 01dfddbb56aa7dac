// No output destroys a user's file.
#include <doctest/doctest.h>

#include "sim/harness/commands/shell_fixture.h"

namespace users_files_test {

struct Output {
  std::string command, file;
  std::string lookalike;  // a user's file that resembles the output
};

const std::string kFailing = " five_records --mistake quorum_is_half ";
const std::string kSweep = "$Q sweep" + kFailing + "--seeds 20 --jobs 1 ";
const std::string kHtml = "<!DOCTYPE html>\n<html lang=\"en\">\n<title>quorate</title>\n";

const Output kOutputs[] = {
    {kSweep + "--junit d/f", "d/f", "Our CI reads <testsuites>.\n"},
    {kSweep + "--sarif d/f", "d/f", R"({"about": "See ci/sarif-upload."})"},
    {kSweep + "--pages d", "d/index.html", kHtml},
    {kSweep + "--results d", "d/shard-1-of-1.json", R"({"rows": []})"},
    {"$Q replay five_records --page d/f", "d/f", kHtml},
    {"$Q replay five_records --picture d/f", "d/f", "<svg width=\"9\">\n<title>Logo</title>\n"},
    {"$Q replay five_records --history d/f", "d/f",
     R"({"process": 0, "type": "invoke", "f": "read", "key": "k", "time": 1})"
     "\n"},
    {"$Q replay crc_failure_reship --logs d", "d/leader.log", "2027-01-05 12:00:00 started\n"},
    {"$Q replay five_records --history - | $Q check - --page d/f", "d/f", "# Notes\n"}};

class Files : public Shell {
 public:
  Files() { REQUIRE(run("mkdir d") == 0); }
  bool said(const std::string& words) const { return err.find(words) != std::string::npos; }
};

TEST_CASE("user's files: an output does not replace a file of another kind") {
  for (const Output& output : kOutputs) {
    CAPTURE(output.command);
    Files files;
    files.write(output.file, output.lookalike);
    CHECK(files.run(output.command) == 2);
    CHECK_MESSAGE(files.said(output.file + " is there, and is not "), files.err);
    CHECK(files.text_of(output.file) == output.lookalike);
    files.run("ls d | wc -l");
    CHECK(files.out == "1\n");
  }
}

TEST_CASE("user's files: an output replaces an empty file, and its own, also with CRLF") {
  for (const Output& output : kOutputs) {
    CAPTURE(output.command);
    Files files;
    files.write(output.file, "");
    const int code = files.run(output.command);
    CHECK_MESSAGE((code != 2 && !files.text_of(output.file).empty()), files.err);
    CHECK(files.run("sed -i 's/$/\\r/' " + output.file + "; " + output.command) == code);
    CHECK_MESSAGE(files.text_of(output.file).find('\r') == std::string::npos, files.err);
  }
}

TEST_CASE("user's files: a forgotten name of a report costs no scenario") {
  Files files;
  const std::string scenario = R"({"about": "Two writes.", "workload": {"writes": 2}})";
  files.write("d/a.json", scenario);
  files.write("d/b.json", scenario);
  CHECK(files.run("$Q sweep --seeds 1 --junit d/*.json") == 2);
  CHECK((files.said("d/a.json is there, and is not a JUnit report") && files.out.empty()));
  CHECK(files.text_of("d/a.json") == scenario);
}

TEST_CASE("user's files: a file in the way of a failure's page or history costs no verdict") {
  for (const std::string option : {"--pages d", "--history d"}) {
    CAPTURE(option);
    Files files;
    REQUIRE(files.run(kSweep + option) == 1);
    REQUIRE(files.run("rm -f d/index.html; for f in d/*; do echo mine >$f; done") == 0);
    CHECK(files.run(kSweep + option) == 1);
    CHECK((files.said(" is there, and is not ") && files.out.find("VIOLATED") != files.out.npos));
    files.run("rm -f d/index.html; sort -u d/*");
    CHECK(files.out == "mine\n");
  }
}

TEST_CASE("user's files: an input stays, even if it is of the output's kind") {
  Files files;
  REQUIRE(files.run(kSweep + "--junit r.xml") == 1);
  const std::string report = files.text_of("r.xml");
  CHECK(files.run("$Q sweep r.xml --junit ./r.xml") == 2);
  CHECK(files.run("$Q merge r.xml --junit ./r.xml") == 2);
  CHECK(files.text_of("r.xml") == report);
  CHECK((files.run(kSweep + "--junit new --sarif d/../new") == 2 && files.said("named twice")));
}

TEST_CASE("user's files: /dev/stdout adds to the file to which the shell has redirected it") {
  Files files;
  CHECK(files.run("echo before >log; (" + kSweep + "--junit /dev/stdout; echo after) >>log") == 0);
  CHECK(files.text_of("log").starts_with("before\n<?xml "));
  CHECK(files.text_of("log").ends_with("</testsuites>\nafter\n"));
  CHECK(files.said("VIOLATED"));

  CHECK(files.run("$Q replay five_records --page /dev/stdout") == 0);
  CHECK((files.out.starts_with("<!DOCTYPE html>") && files.out.ends_with("</html>\n")));
  CHECK(files.run("echo before >log; $Q replay five_records --picture /dev/fd/3 3>>log") == 0);
  CHECK(files.text_of("log").starts_with("before\n<svg "));
}

TEST_CASE("user's files: a signal in the middle of a write leaves no partial file" *
          Needs{"strace"}) {
  Files files;
  files.run(
      "strace -o /dev/null -e inject=fdatasync:signal=TERM $Q replay five_records "
      "--history d/h; echo $?; ls d");
  CHECK(files.out == "143\nh\n");
}

}  // namespace users_files_test
