#include "sim/support/json/line_pattern.h"

#define PCRE2_CODE_UNIT_WIDTH 8
#include <pcre2.h>

#include <array>

#include "sim/support/text/strings.h"
#include "sim/support/text/wording.h"

namespace quorate::sim {

namespace {

// For one place at which a match may begin. The steps take about a tenth of a second.
constexpr std::uint32_t kMostBacktracks = 10'000'000, kMostBacktrackKib = 256 << 10;

template <auto kFree, class Object>
auto owned_by(Object* object) {
  return std::unique_ptr<Object, decltype(kFree)>(object, kFree);
}

PCRE2_SPTR bytes_for_pcre2(const char* text) { return reinterpret_cast<PCRE2_SPTR>(text); }

// Returns null, and sets `error`, if the pattern is wrong.
pcre2_code* compile_pattern(const std::string& pattern, int& error) {
  const auto context = owned_by<pcre2_compile_context_free>(pcre2_compile_context_create(nullptr));
  pcre2_set_newline(context.get(), PCRE2_NEWLINE_LF);
  PCRE2_SIZE offset = 0;
  return pcre2_compile(bytes_for_pcre2(pattern.c_str()), pattern.size(),
                       PCRE2_DOTALL | PCRE2_DOLLAR_ENDONLY | PCRE2_NEVER_UTF | PCRE2_NEVER_UCP,
                       &error, &offset, context.get());
}

// Spells out the three additions that the header names.
std::string in_plain_pcre2(std::string_view rest) {
  std::string text;
  while (!rest.empty()) {
    std::size_t length = rest.starts_with('\\') ? 2 : 1;
    if (rest.starts_with("\\Q")) length = std::min(rest.find("\\E"), rest.size());
    const std::string_view part = rest.substr(0, length);
    rest.remove_prefix(part.size());
    const std::size_t digits = rest.find_first_not_of("0123456789", 1);
    const bool is_count =
        part == "{" && rest.starts_with(',') && digits != rest.npos && rest[digits] == '}';
    if ((is_count || part == "\\<" || part == "\\>") && !LinePattern::ends_in_brackets(text))
      text += is_count ? "{0" : part == "\\<" ? R"(\b(?=\w))" : R"(\b(?<=\w))";
    else
      text += part;
    if ((part == "\\d" || part == "\\s" || part == "\\w") && rest.starts_with('-')) text += '\\';
  }
  return text;
}

}  // namespace

struct LinePattern::Compiled {
  std::string pattern;  // as the user has written it
  std::unique_ptr<pcre2_code, decltype(&pcre2_code_free)> code;
};

LinePattern::LinePattern(const std::string& pattern, const std::string& written) {
  if (pattern.contains('\b'))
    problem_ = R"(it has a backspace; in JSON the end of a word is "\\b")";
  if (pattern.empty() || !problem_.empty()) return;
  int error = 0;
  auto code = owned_by<pcre2_code_free>(compile_pattern(in_plain_pcre2(pattern), error));
  if (code) {
    compiled_ = std::make_shared<Compiled>(Compiled{written, std::move(code)});
    return;
  }
  std::array<PCRE2_UCHAR, 256> words{};
  pcre2_get_error_message(error, words.data(), words.size());
  problem_ = reinterpret_cast<const char*>(words.data());
}

std::string LinePattern::match_in(const std::string& line) const {
  const auto groups = groups_in(line);
  return groups.empty() ? "" : std::string(*groups.front());
}

std::vector<std::optional<std::string_view>> LinePattern::groups_in(const std::string& line) const {
  if (!compiled_) return {};
  const pcre2_code* const code = compiled_->code.get();
  const auto limits = owned_by<pcre2_match_context_free>(pcre2_match_context_create(nullptr));
  const auto found =
      owned_by<pcre2_match_data_free>(pcre2_match_data_create_from_pattern(code, nullptr));
  if (!limits || !found) throw std::bad_alloc();
  pcre2_set_match_limit(limits.get(), kMostBacktracks);
  pcre2_set_heap_limit(limits.get(), kMostBacktrackKib);
  const int count = pcre2_match(code, bytes_for_pcre2(line.c_str()), line.size(), 0, 0, found.get(),
                                limits.get());
  if (count == PCRE2_ERROR_NOMATCH) return {};
  if (count < 0)
    throw CostlyPattern("the regular expression " + reading::in_quotes(compiled_->pattern) +
                        " backtracks too much in a text of " + std::to_string(line.size()) +
                        " bytes; avoid repetitions that can match the same text, as in (a+)+");
  const PCRE2_SIZE* const offsets = pcre2_get_ovector_pointer(found.get());
  std::vector<std::optional<std::string_view>> groups(pcre2_get_ovector_count(found.get()));
  for (std::size_t nth = 0; nth < static_cast<std::size_t>(count); ++nth)
    if (const PCRE2_SIZE begin = offsets[2 * nth]; begin != PCRE2_UNSET)
      groups[nth] = std::string_view(line).substr(begin, offsets[2 * nth + 1] - begin);
  return groups;
}

std::size_t LinePattern::group_named(const std::string& name) const {
  return static_cast<std::size_t>(
      pcre2_substring_number_from_name(compiled_->code.get(), bytes_for_pcre2(name.c_str())));
}

std::string LinePattern::literal(std::string_view text) {
  return with_backslashes(text, R"(\^$.|?*+()[]{})");
}

std::string LinePattern::for_grep(std::string_view pattern) {
  return "(?s)" + in_plain_pcre2(pattern);
}

bool LinePattern::ends_in_brackets(std::string_view beginning) {
  int error = 0;
  pcre2_code_free(compile_pattern(std::string(beginning), error));
  return error == PCRE2_ERROR_MISSING_SQUARE_BRACKET;
}

}  // namespace quorate::sim
