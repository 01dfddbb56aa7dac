// Reads the XML that test frameworks write.
//
// It does not validate: a crash leaves such a file unfinished, and the finished part still counts.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace quorate::sim::program {

struct XmlElement {
  std::string name;
  std::map<std::string, std::string> attributes = {};
  std::string text = {};  // without that of its children

  // Returns the attribute's value, or an empty string.
  std::string operator[](const std::string& attribute) const;
};

// Returns all elements, at any depth, in the order of their start tags.
std::vector<XmlElement> xml_elements(std::string_view xml);

}  // namespace quorate::sim::program
