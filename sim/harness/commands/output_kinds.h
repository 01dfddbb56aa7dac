// The kinds of file that commands write, and how a file of each kind is recognised.
//
// An output replaces only a file of its own kind, whichever release wrote that. So if a format
// changes, its pattern must still match the earlier files.
#pragma once

namespace quorate::cli {

struct OutputKind {
  const char* option;
  const char* noun;
  // A LinePattern for the beginning of the file, after with_plain_lines().
  const char* beginning;
};

namespace output {

// Other tools write these three formats for the same readers, so their files are of the same kind.
inline constexpr OutputKind kJunit{"--junit", "a JUnit report",
                                   R"(^\s*((<\?xml[^>]*>|<!--.*?-->)\s*)*<testsuites?\b)"};
inline constexpr OutputKind kSarif{"--sarif", "a SARIF report",
                                   R"(^\s*\{.{0,200}"\$schema": ?"[^"]*/sarif-)"};
inline constexpr OutputKind kCoverage{"-test.coverprofile", "a coverage profile",
                                      R"(^mode: (set|count|atomic)\n)"};

inline constexpr OutputKind kPage{
    "--page", "a page that quorate wrote",
    R"(^<!DOCTYPE html>.{0,500}('">\n<title>quorate</title>|"generator" content="quorate"))"};
inline constexpr OutputKind kPages{"--pages", kPage.noun, kPage.beginning};
inline constexpr OutputKind kPicture{
    "--picture", "a picture that quorate wrote",
    R"(^<svg [^>]*>\n<title>[^<]*</title>\n)"
    R"((<!-- Drawn by quorate\. -->|<style>\n.{0,500}(--paper:|\.n \{ paint-order:)))"};
// The first line may be longer than the part of the file that is read.
inline constexpr OutputKind kHistory{
    "--history", "a history that quorate wrote",
    R"(^\{"process":\d+,"type":"invoke",([^\n]{9999}|[^\n]*,"time":-?\d+\}\n))"};
inline constexpr OutputKind kLog{"--logs", "a log that quorate wrote",
                                 R"(^[ \d-]{7,}\.\d{3} ms  )"};
inline constexpr OutputKind kResult{"--results", "the result of a shard",
                                    R"(^\s*\{.*?"first_seed":)"};
inline constexpr OutputKind kPack{"--pack", "a pack", R"(^quorate-failure\.json\x00)"};
inline constexpr OutputKind kBugReport{
    "--report", "a report that quorate wrote",
    R"(^# (A test with real processes: |.*?\n## How it was tested\n))"};
inline constexpr OutputKind kScript{"--report", "a script that quorate wrote",
                                    R"(^#![^\n]*\n# Found by quorate)"};
inline constexpr OutputKind kSystemFile{"--out", "a system file", R"(^\s*\{)"};

}  // namespace output

}  // namespace quorate::cli
