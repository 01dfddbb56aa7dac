// Forms of variables, with the values that Docker Compose 5.5.1 gives them. If docker-compose is
// installed, sim/program/tests/compose_values_test.cc asks it again.
#pragma once

namespace quorate::sim::program {

// The shell has SHELLS=shell and BOTH=shell.
inline constexpr const char* kDotenvOfForms =
    "# a comment\n"
    "ONE=1\n"
    "EMPTY=\n"
    "BOTH=file\n"
    "COLON: a b\n"
    "export SPACED = a \n"
    "SHELLS\n"
    "BARE\n"
    "BLANK=a # comment\n"
    "TAB=a\t# no comment\n"
    "HASH= #a#b\n"
    "DOLLARS=a$$b $ $1\n"
    "EARLIER=$ONE${ONE}${LATER:-none} $BOTH\n"
    "LATER=2\n"
    "AGAIN=1\n"
    "AGAIN=${AGAIN}2\n"
    "DEFAULTED=${MODE:-on}\n"
    "PLAIN=a\\n\\$ONE\n"
    R"(DOUBLE="^\d+\t\\ \" \$ONE $ONE \0101 \x41 \'" # comment)"
    "\n"
    R"(SINGLE='a\'b\\ \n $ONE')"
    "\n"
    "LINES=\"a\nB=c\"\n"
    "TICKS=`a b`\n";

struct ComposeForm {
  const char* written;
  const char* value;
};

inline constexpr ComposeForm kComposeForms[] = {
    {"$ONE.${ONE}", "1.1"},
    {"${ONE:-d}|${EMPTY:-d}|${EMPTY-d}|${UNSET-d}|${UNSET:-}", "1|d||d|"},
    {"${ONE:+p$ONE}|${EMPTY:+p}|${EMPTY+p}|${UNSET+p}", "p1||p|"},
    {"${ONE:?why}|${EMPTY?why}|${ONE:-${UNSET:?why}}", "1||1"},
    {"${UNSET:-${EMPTY:-${ONE}x}y}z", "1xyz"},
    {R"(${UNSET:-{"a": {"b": 1}}} ${ONE})", R"({"a": {"b": 1}} 1)"},
    {"${UNSET:-a}b}|${UNSET:-a{b}", "ab}|a{b"},
    {"${UNSET-a:-b}|${UNSET:-$${ONE}}|${UNSET:-a/b#c,d}", "a:-b|${ONE}|a/b#c,d"},
    {"$$ONE $$$ONE $ $1 $(x) {id}", "$ONE $1 $ $1 $(x) {id}"},
    {"[${UNSET}]", "[]"},
    {"$SHELLS $BOTH ${BARE-unset}", "shell shell unset"},
    {"$COLON|$SPACED", "a b|a"},
    {"$BLANK|$TAB|$HASH", "a|a\t# no comment|#a#b"},
    {"$DOLLARS", "a$b $ $1"},
    {"$EARLIER|$AGAIN|$DEFAULTED", "11none shell|12|on"},
    {"$PLAIN", R"(a\n\1)"},
    {"$DOUBLE", "^\\d+\t\\ \" $ONE 1 A \\x41 \\'"},
    {"$SINGLE", R"(a'b\\ \n $ONE)"},
    {"$LINES|${B-unset}", "a\nB=c|unset"},
    {"$TICKS", "`a b`"},
};

// Compose refuses a .env with one of these lines.
inline constexpr const char* kRefusedLines[] = {
    "two words", "TWO WORDS=1", "A # comment",   "A=\"open",       "A='open\\'",    "A=${OPEN",
    "A=${}",     "A=${1}",      "A=${UNSET:=x}", "A=${UNSET/x/y}", "A=${UNSET?why}"};

}  // namespace quorate::sim::program
