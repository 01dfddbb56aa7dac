// The signs of success or failure in the body of an HTTP response whose status is a success.
#pragma once

#include <string>

namespace quorate::sim::program {

struct BodySigns {
  bool denies = false;     // as {"success": false} does
  bool has_error = false;  // at any depth
  // It has one of those two signs, or other words that a refusal might have.
  bool is_suspect = false;
  // Not empty if the only sign is an error below the outermost object. That may refuse the request,
  // or concern only a part of the work, such as one replica. These sentences give the
  // `confirmed_body` for each of the two meanings.
  std::string ambiguity = {};
};

BodySigns signs_in(const std::string& body);

}  // namespace quorate::sim::program
