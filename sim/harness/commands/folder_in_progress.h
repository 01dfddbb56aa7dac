// Takes back an incomplete copy of --files after an interrupt, before the process ends.
#pragma once

#include <filesystem>
#include <utility>

#include "sim/support/system/deferred_interrupts.h"

namespace quorate::cli {

// Covers the scope in which the folder is filled. Removes nothing unless the folder was empty or
// missing at the beginning of the scope.
class FolderInProgress {
 public:
  explicit FolderInProgress(std::filesystem::path path) : path_(std::move(path)) {
    std::error_code error;
    was_missing_ = !std::filesystem::exists(std::filesystem::symlink_status(path_, error));
    was_empty_ = std::filesystem::is_empty(path_, error);
  }
  ~FolderInProgress() {
    if (sim::DeferredInterrupts::arrived() == 0 || !(was_missing_ || was_empty_)) return;
    std::error_code error, ignored;
    for (std::filesystem::directory_iterator entry(path_, error), end; entry != end;
         entry.increment(error))
      std::filesystem::remove_all(entry->path(), ignored);
    if (was_missing_) std::filesystem::remove(path_, ignored);
  }
  FolderInProgress(const FolderInProgress&) = delete;
  FolderInProgress& operator=(const FolderInProgress&) = delete;

 private:
  sim::DeferredInterrupts interrupts_;
  std::filesystem::path path_;
  bool was_missing_ = false;
  bool was_empty_ = false;
};

}  // namespace quorate::cli
