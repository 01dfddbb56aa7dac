// Reads the files that the keys `env_file` and `secrets` name, into System::secrets and
// System::all_secrets. A value of `secrets` has one of these forms:
//
//   FILE            the whole file
//   FILE#NAME       a variable of the file
//   FILE#${...}     an expression of Compose, with the variables of the shell or else of the file
//   .env,FILE#NAME  a variable of a service's `env_file`, whose values may use those of .env
//
// In the last form, optional files may follow FILE or replace it, as in .env,a.env,b.env?#NAME.
//
// The first two declare a secret. The others are a setting or a secret, as any value of a file
// .env, but a short value from the shell or from `env_file` is hidden whatever its name. A variable
// that is unset and has no default is an error, since the programs would run without it.
//
// `keys` is the whole system file, and `folder` is where that is.
#pragma once

#include <filesystem>

#include "sim/program/system/role_reader.h"
#include "sim/program/system/system.h"

namespace quorate::sim::program {

// Returns the variables of `env_file`.
TextsByName read_secrets(const Given& keys, const std::filesystem::path& folder, System& to);

}  // namespace quorate::sim::program
