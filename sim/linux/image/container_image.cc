#include "sim/linux/image/container_image.h"

#include <sys/stat.h>

#include <cstring>
#include <filesystem>

#include "core/base/bad_input.h"
#include "sim/linux/host/host_files.h"
#include "sim/support/system/links.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::program {

namespace {

// "SIGINT", "INT" or "2".
int stop_signal_named(const std::string& name) {
  for (int number = 1; number < SIGSYS; ++number)
    if (const std::string own = ::sigabbrev_np(number);
        name == own || name == "SIG" + own || name == std::to_string(number))
      return number;
  return SIGTERM;
}

}  // namespace

std::vector<std::string> health_check_of(const reading::JsonValue* test) {
  const std::vector<std::string> words = texts_in(test);
  if (words.size() < 2) return {};
  if (words[0] == "CMD-SHELL") return {"/bin/sh", "-c", words[1]};
  return {words.begin() + 1, words.end()};
}

void ContainerImage::configure(const reading::JsonValue& configuration) {
  const std::string os = text_member(&configuration, "os");
  const std::string processor = text_member(&configuration, "architecture");
  if (os != "linux" || processor != "amd64")
    throw BadInput(
        "it is for " + reading::in_quotes(os + '/' + processor) +
        ", but only linux/amd64 can be run; build or pull it with --platform linux/amd64");
  const reading::JsonValue* const keys = member_of(&configuration, "config");
  entrypoint = texts_in(member_of(keys, "Entrypoint"));
  cmd = texts_in(member_of(keys, "Cmd"));
  health_check = health_check_of(member_of(member_of(keys, "Healthcheck"), "Test"));
  environment = texts_in(member_of(keys, "Env"));
  if (const reading::JsonValue* const all = member_of(keys, "Volumes"); all && all->object())
    for (const reading::JsonMember& volume : *all->object()) volumes.push_back(volume.key);
  working_folder = text_member(keys, "WorkingDir");
  user = text_member(keys, "User");
  stop_signal = stop_signal_named(text_member(keys, "StopSignal"));
}

std::string ContainerImage::real_path(const std::string& path) const {
  const auto find_entry = [this](const std::string& parent,
                                 const std::string& entry) -> std::optional<PathEntry> {
    const std::optional<host::Status> status = host::status_of(root + parent + '/' + entry);
    if (!status) return {};
    return PathEntry{status->mode, status->target};
  };
  const ResolvedPath end = follow_links(path, find_entry);
  if (!end.rest.empty()) return {};
  return root + (end.reached.empty() ? "/" : end.reached);
}

}  // namespace quorate::sim::program
