#include "sim/program/kernel/mirror.h"

#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "sim/run/cannot_run.h"

namespace quorate::sim::program {

namespace {

void need_mirror(bool has_worked) {
  if (!has_worked)
    throw CannotRun(std::string("this machine can't hold a mapped file: ") + std::strerror(errno));
}

}  // namespace

Mirror::Mirror(const Contents& contents)
    : memory_(::memfd_create("quorate-mapped-file", MFD_CLOEXEC)),
      path_("/proc/" + std::to_string(::getpid()) + "/fd/" + std::to_string(memory_.get())) {
  assign(contents);
}

void Mirror::assign(const Contents& contents) const {
  resize(0);
  for (const auto& [offset, page] : contents.pages()) write(offset, {page->data(), page->size()});
  resize(contents.size());
}

void Mirror::read(std::uint64_t offset, std::span<char> to) const {
  need_mirror(::pread(memory_.get(), to.data(), to.size(), offset) == std::ssize(to));
}

void Mirror::write(std::uint64_t offset, std::string_view bytes) const {
  need_mirror(::pwrite(memory_.get(), bytes.data(), bytes.size(), offset) == std::ssize(bytes));
}

void Mirror::resize(std::uint64_t size) const {
  need_mirror(::ftruncate(memory_.get(), size) == 0);
}

void Mirror::find_changes(const Contents& from,
                          const std::function<void(std::uint64_t, std::string_view)>& found) const {
  Contents::Page was{}, is{};
  for (off_t offset = 0; (offset = ::lseek(memory_.get(), offset, SEEK_DATA)) >= 0;
       offset += kPage) {
    const std::size_t size = std::min<std::uint64_t>(kPage, from.size() - offset);
    from.read(offset, {was.data(), size});
    read(offset, {is.data(), size});
    if (std::memcmp(was.data(), is.data(), size) != 0) found(offset, {is.data(), size});
  }
}

}  // namespace quorate::sim::program
