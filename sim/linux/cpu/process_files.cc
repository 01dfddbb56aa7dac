#include "sim/linux/cpu/process_files.h"

#include <fcntl.h>

#include <algorithm>
#include <string>

#include "sim/harness/world/cannot_run.h"

namespace quorate::sim::program {

namespace {

void need_all(ssize_t count, std::size_t wanted) {
  if (count != static_cast<ssize_t>(wanted))
    throw CannotRun("programs need /proc/self/pagemap and /proc/self/mem, which can't be used");
}

}  // namespace

int ProcessFiles::opened(Fd& file, const char* name) const {
  if (!file) {
    const std::string path = folder() + name;
    file = Fd(::open(path.c_str(), (&file == &memory_ ? O_RDWR : O_RDONLY) | O_CLOEXEC));
  }
  return file.get();
}

std::vector<PageRange> ProcessFiles::written(PageRange among, bool is_shared) {
  constexpr std::uint64_t kPresent = 1ULL << 63, kSwapped = 1ULL << 62, kOfFile = 1ULL << 61;
  std::vector<PageRange> runs;
  std::array<std::uint64_t, 2048> states;  // NOLINT: it is read into
  for (Address page = among.at; page < among.end;) {
    const std::size_t count = std::min<std::size_t>(states.size(), (among.end - page) / kPage);
    need_all(::pread(opened(page_map_, "/pagemap"), states.data(), 8 * count,
                     static_cast<off_t>(page / kPage * 8)),
             8 * count);
    for (std::size_t i = 0; i < count; ++i, page += kPage) {
      if ((states[i] & (kPresent | kSwapped)) == 0 || ((states[i] & kOfFile) != 0 && !is_shared))
        continue;
      if (runs.empty() || runs.back().end != page) runs.push_back({page, page});
      runs.back().end += kPage;
    }
  }
  return runs;
}

void ProcessFiles::read(Address from, std::span<char> to) {
  for (std::size_t done = 0; done < to.size();) {  // one call reads less than 2 GiB
    const std::size_t size = std::min<std::size_t>(to.size() - done, 1 << 30);
    need_all(::pread(opened(memory_, "/mem"), &to[done], size, static_cast<off_t>(from + done)),
             size);
    done += size;
  }
}

void ProcessFiles::write(Address to, std::string_view bytes) {
  need_all(::pwrite(opened(memory_, "/mem"), bytes.data(), bytes.size(), static_cast<off_t>(to)),
           bytes.size());
}

}  // namespace quorate::sim::program
