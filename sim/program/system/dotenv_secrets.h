// Finds the secrets in a project's files .env, whoever reads those files.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/support/text/secrets.h"

namespace quorate::sim::program {

// Returns whether a value is surely no mere setting: a URL with a password, or a long value whose
// name says that it is a password.
bool has_password(const std::string& name, const std::string& value);

// Returns whether a value of a file .env is hidden. Each long one is, except the names of the
// loopback address. A short one is if its name or its form suggests a password.
bool is_hidden_value(const std::string& name, const std::string& value);

// Adds a value of a file .env. One that is a part of `published`, such as the text of a system
// file, is not hidden.
void add_dotenv_value(const std::string& name, const std::string& value, std::string_view published,
                      Secrets& to);

struct FoundValue {
  std::string file, name, value;
};

// Returns all that a program may read from each .env, .env.*, *.env and .envrc, except samples. It
// looks in `folder`, in the folders above it up to the top of its project, and two levels below
// that top. No file is refused.
//
// A process reads these files once. That does not put them into a pack.
const std::vector<FoundValue>& values_around(const std::string& folder);

}  // namespace quorate::sim::program
