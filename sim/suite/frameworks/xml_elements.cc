#include "sim/suite/frameworks/xml_elements.h"

#include <algorithm>

#include "core/base/parse_number.h"
#include "sim/support/text/strings.h"

namespace quorate::sim::program {

namespace {

// Removes the text up to the mark, and the mark. Returns that text.
std::string_view take_until(std::string_view& rest, std::string_view mark) {
  const std::string_view text = rest.substr(0, rest.find(mark));
  rest.remove_prefix(std::min(text.size() + mark.size(), rest.size()));
  return text;
}

// The frameworks write numbers only for ASCII; the others stay as they are.
std::string without_entities(std::string_view rest) {
  static const std::map<std::string, char> kNamed{
      {"lt", '<'}, {"gt", '>'}, {"amp", '&'}, {"quot", '"'}, {"apos", '\''}};
  constexpr long kLastAscii = 127;
  std::string text(take_until(rest, "&"));
  while (!rest.empty()) {
    const std::string entity(take_until(rest, ";"));
    const bool is_hex = entity.starts_with("#x");
    const long code =
        entity.starts_with('#')
            ? parse_number<long>(entity.substr(is_hex ? 2 : 1), is_hex ? 16 : 10).value_or(0)
            : 0;
    if (kNamed.contains(entity))
      text += kNamed.at(entity);
    else if (code > 0 && code <= kLastAscii)
      text += static_cast<char>(code);
    else
      text += '&' + entity + ';';
    text += take_until(rest, "&");
  }
  return text;
}

// `rest` begins after the "<". Returns whether the element has contents.
bool read_tag(std::string_view& rest, XmlElement& element) {
  element.name = rest.substr(0, rest.find_first_of(" \t\r\n/>"));
  rest.remove_prefix(element.name.size());
  while (rest.find_first_of("=>") != rest.npos && rest[rest.find_first_of("=>")] == '=') {
    const std::string name(trimmed(take_until(rest, "=")));
    const std::string_view quote = rest.substr(0, 1);
    rest.remove_prefix(quote.size());
    element.attributes[name] = without_entities(take_until(rest, quote));
  }
  return !take_until(rest, ">").ends_with('/');
}

}  // namespace

std::string XmlElement::operator[](const std::string& attribute) const {
  const auto found = attributes.find(attribute);
  return found == attributes.end() ? std::string() : found->second;
}

std::vector<XmlElement> xml_elements(std::string_view xml) {
  constexpr std::string_view kData = "![CDATA[";
  std::vector<XmlElement> all;
  std::vector<std::size_t> open;
  const auto add_text = [&](std::string_view text) {
    if (!open.empty()) all[open.back()].text += text;
  };
  for (;;) {
    add_text(without_entities(take_until(xml, "<")));
    if (xml.empty()) return all;
    if (xml.starts_with(kData)) {
      add_text(take_until(xml, "]]>").substr(kData.size()));
    } else if (xml.starts_with('!') || xml.starts_with('?')) {
      take_until(xml, xml.starts_with("!--") ? "-->" : ">");
    } else if (xml.starts_with('/')) {
      take_until(xml, ">");
      if (!open.empty()) open.pop_back();
    } else if (read_tag(xml, all.emplace_back())) {
      open.push_back(all.size() - 1);
    }
  }
}

}  // namespace quorate::sim::program
