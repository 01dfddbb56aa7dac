#include "sim/support/endings/symbolizer.h"

#include <cxxabi.h>

#include <algorithm>
#include <cstdlib>
#include <map>
#include <memory>
#include <utility>

#include "sim/support/endings/origins.h"
#include "sim/support/endings/rust_names.h"
#include "sim/support/endings/scopes.h"
#include "sim/support/system/tool.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"

namespace quorate::sim::endings {

namespace {

std::string frame_label(const std::string& function, const std::string& place) {
  constexpr std::size_t kLongestFunction = 90;
  if (function.empty()) return place;
  return reading::shown(function, kLongestFunction) + (place.empty() ? "" : " at " + place);
}

// The code has its place already: a program has printed it, or it is from Go's table.
Frame placed_frame(const CodeAddress& code) {
  const std::string& name = code.function;
  Frame frame{.function = name,
              .source = reports::source_at(code.place),
              .is_inlined = code.file.empty() && code.address != 0,
              .label = frame_label(name, without_folder(code.place))};
  const std::string& file = frame.source ? frame.source->file : code.place;
  if (file.ends_with(".go")) {
    frame.function = name.substr(name.substr(0, name.find('[')).rfind('/') + 1);
  } else if (file.ends_with(".py") || file.ends_with("js") || file.ends_with(".ts")) {
    frame.function = without_folder(file.substr(0, file.rfind('.'))) + '.' + name;
  } else if (!file.ends_with(".rs")) {
    frame.function = bare_function(name);
  }
  frame.origin = origin_of(contains_any(name, {"/"}) ? name : frame.function, file);
  return frame;
}

Frame native_frame(const std::string& name, const std::string& place) {
  Frame frame{name, reports::source_at(place)};
  const std::string file = frame.source ? frame.source->file : "";
  if (!file.ends_with(".rs")) frame.function = bare_function(name);
  frame.origin = origin_of(frame.function, file);
  frame.label = frame_label(name, place_of(frame));
  return frame;
}

std::string memo_of_process(const std::string& file, const std::string& key,
                            const std::function<std::string()>& make) {
  static std::map<std::pair<std::string, std::string>, std::string> texts;
  const auto [entry, is_new] = texts.try_emplace({file, key});
  if (is_new) entry->second = make();
  return entry->second;
}

// `scopes` are the lines of scopes_at() for the address of these calls.
void add_owners(Frames& calls, const std::deque<std::string>& scopes) {
  auto scope = scopes.begin();
  for (Frame& call : calls) {
    const auto own = std::find_if(scope, scopes.end(), [&call](const std::string& line) {
      return bare_function(between(line, "", "\t")) == call.function;
    });
    if (own == scopes.end()) continue;
    scope = own + 1;
    const std::string name = bare_function(between(*own, "\t"));
    if (!call.is_inlined || name.empty() || name == call.function) continue;
    call.function = name;
    call.label = frame_label(name, place_of(call));
  }
}

bool may_lack_owner(const Frame& call) {
  return call.is_inlined && call.origin == Origin::user && call.source &&
         !call.source->file.ends_with(".c") && !contains_any(call.function, {"::"});
}

// Returns the calls at those addresses of the stack that are in the file. libdw 0.188 can't replace
// addr2line here: it finds no line without .debug_aranges, which clang omits.
std::map<std::uint64_t, Frames> look_up(const std::string& file, std::span<const CodeAddress> stack,
                                        FileMemo memo) {
  const auto sections = [&] { return run_tool({"readelf", "-SW", file}).output; };
  // Each address is given twice. At first addr2line mistakes an inlined static function of C++ for
  // its caller.
  std::string addresses;
  for (const CodeAddress& code : stack)
    for (int times = 0; times < 2 && code.file == file; ++times)
      addresses += reports::hex_offset(code.address) + '\n';
  const std::deque<std::string> lines = split_lines(memo(file, "lines " + addresses, [&] {
    return run_tool({"addr2line", "-afie", file}, {.input = addresses}).output;
  }));
  // An address is followed by two lines for each of its calls: a symbol and a place.
  std::map<std::uint64_t, Frames> found;
  for (std::size_t at = 0; at < lines.size();) {
    Frames& calls = found[std::strtoull(lines[at++].c_str(), nullptr, 16)] = {};
    for (; at + 1 < lines.size() && !lines[at].starts_with("0x"); at += 2) {
      if (!calls.empty()) calls.back().is_inlined = true;
      if (lines[at] != "??") calls.push_back(native_frame(demangled(lines[at]), lines[at + 1]));
    }
    // In a stripped file addr2line names the nearest exported function, which is mostly another.
    if (!calls.empty() && !calls.front().source &&
        !contains_any(memo(file, "sections", sections), {"SYMTAB"}))
      calls.clear();
  }
  for (auto& entry : found) {
    const std::uint64_t address = entry.first;
    if (std::ranges::none_of(entry.second, may_lack_owner)) continue;
    add_owners(entry.second, split_lines(memo(file, "scopes " + reports::hex_offset(address),
                                              [&] { return scopes_at(file, address); })));
  }
  return found;
}

// `calls` are those that addr2line has found at that code, if any.
Frames native_frames(const CodeAddress& code, Frames calls) {
  if (calls.empty() && code.function.empty()) {
    const std::string name = without_folder(code.file) + '+' + reports::hex_offset(code.address);
    return {{.function = name, .label = name}};
  }
  if (calls.empty()) return {native_frame(code.function, "")};
  // The symbol gives the same name with and without debug information.
  if (!code.function.empty()) calls.back().function = bare_function(code.function);
  return calls;
}

// The package under test is the user's, even if it is one of Go's own, or a fetched one.
void adopt_tested_go_package(Frames& frames) {
  const auto folder_of = [](const Frame& frame) {
    return frame.source->file.substr(0, frame.source->file.rfind('/') + 1);
  };
  for (const Frame& test : frames) {
    if (!test.source || !test.source->file.ends_with("_test.go") || test.origin == Origin::user)
      continue;
    for (Frame& frame : frames)
      if (frame.source && folder_of(frame) == folder_of(test) &&
          !frame.label.starts_with("created by "))
        frame.origin = Origin::user;
  }
}

}  // namespace

Frames symbolize(std::span<const CodeAddress> innermost_first, FileMemo memo) {
  std::map<std::string, std::map<std::uint64_t, Frames>> files;
  Frames frames;
  for (const CodeAddress& code : innermost_first) {
    if (code.file.empty() && code.place.empty()) continue;
    const Origin of_binary = origin_of_binary(code);
    if (code.place.empty() && of_binary == Origin::user && !files.contains(code.file))
      files[code.file] =
          look_up(code.file, innermost_first, memo != nullptr ? memo : memo_of_process);
    for (Frame& frame : code.place.empty() ? native_frames(code, files[code.file][code.address])
                                           : Frames{placed_frame(code)}) {
      frame.origin = std::max(frame.origin, of_binary);
      frames.push_back(std::move(frame));
    }
  }
  adopt_tested_go_package(frames);
  return frames;
}

Frames users_frames(Frames frames) {
  std::erase_if(
      frames, [](const Frame& frame) { return frame.origin != Origin::user || !has_name(frame); });
  const auto lacks_line = [](const Frame& frame) { return !frame.source; };
  if (!std::ranges::all_of(frames, lacks_line)) std::erase_if(frames, lacks_line);
  return frames;
}

bool has_name(const Frame& frame) { return !contains_any(frame.function, {"+0x"}); }

std::string place_of(const Frame& frame) { return frame.source ? line_text(*frame.source) : ""; }

// addr2line would spell Rust's names differently in each of its versions.
std::string demangled(const std::string& symbol) {
  if (const std::optional<std::string> name = rust_name_of(symbol)) return *name;
  const std::unique_ptr<char, void (*)(void*)> plain(
      symbol.starts_with("_Z") ? abi::__cxa_demangle(symbol.c_str(), nullptr, nullptr, nullptr)
                               : nullptr,
      std::free);
  return plain ? plain.get() : symbol.substr(0, symbol.find('.'));  // "f.cold" is a part of f
}

std::string bare_function(std::string name) {
  if (name.starts_with('<') || contains_any(name, {".(", ".<", "{{"})) return name;  // not C++
  constexpr std::string_view kAnonymous = "(anonymous namespace)::";
  for (std::size_t at = 0; (at = name.find(kAnonymous)) != name.npos;)
    name.erase(at, kAnonymous.size());
  std::string bare;
  for (std::size_t at = 0, depth = 0; at < name.size(); ++at) {
    if (bare.ends_with("operator")) return bare + name.substr(at, name.find('(', at + 1) - at);
    if (depth == 0 && (name[at] == '(' || name.compare(at, 3, "::{") == 0)) break;
    if (name[at] == '<' || name[at] == '[') ++depth;
    if (depth == 0) bare = name[at] == ' ' ? "" : bare + name[at];  // after the type of its result
    if ((name[at] == '>' || name[at] == ']') && depth > 0) --depth;
  }
  return bare.empty() ? name : bare;
}

}  // namespace quorate::sim::endings
