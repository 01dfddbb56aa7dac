// The rules of style that clang-tidy and clang-format do not check, as functions from a text to its
// findings.
//
// `path` is always from the root of the tree: "core/base/ids.h". Where a rule has exceptions, they
// stand in its own table. Only the tidy test calls these.
#pragma once

#include <string>
#include <string_view>

#include "core/base/tidy/text.h"

namespace quorate::tidy {

// Each floor includes only floors below it, and the harness none of a kind of node.
Findings include_findings(std::string_view path, const std::string& text);

// The code of the harness names no kind of node.
Findings kind_findings(std::string_view path, const std::string& text);

// Clocks, random numbers, floats, unordered containers, threads: outside the places made for them.
Findings ban_findings(std::string_view path, const std::string& text);

// A map or set ordered by addresses is ordered differently in each run.
Findings pointer_order_findings(std::string_view path, const std::string& text);

// Lines of at most 100 columns, also in the older files that .ci/lint does not format; files of at
// most 800 lines.
Findings line_findings(std::string_view path, const std::string& text);

// A header opens with a comment and has its `#pragma once`.
Findings header_findings(std::string_view path, const std::string& text);

// Folders and files are named in snake_case.
Findings name_findings(std::string_view path);

// A file that its folder's meson.build does not list is never compiled, and its tests never run.
Findings build_findings(std::string_view path, const std::string& meson_build);

// The top level is fixed; what is in it by the name `name`?
Findings top_level_findings(std::string_view name);

}  // namespace quorate::tidy
