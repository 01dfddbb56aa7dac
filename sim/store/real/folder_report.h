// The output of `quorate check FOLDER`, as text and as JSON.
#pragma once

#include <cstddef>
#include <functional>
#include <string>

#include "sim/store/real/folder_check.h"

namespace quorate::cli {

struct FolderReportOptions {
  bool json = false;
  bool lists_records = false;  // Listing the records takes a second pass over the log.
  std::size_t columns = 0;     // The width to which sentences are wrapped.
};

// Gives the report to `print` in parts of bounded size. Stops and returns false if `print` does.
bool print_folder_report(const FolderCheck& check, const FolderReportOptions& options,
                         const std::function<bool(const std::string&)>& print);

}  // namespace quorate::cli
