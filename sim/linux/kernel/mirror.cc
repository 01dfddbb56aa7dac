#include "sim/linux/kernel/mirror.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <set>

#include "sim/harness/world/cannot_run.h"

namespace quorate::sim::program {

namespace {

void need_mirror(bool has_worked) {
  if (!has_worked)
    throw CannotRun(std::string("this machine can't hold a mapped file: ") + std::strerror(errno));
}

std::set<int> mirrors;  // their descriptors

Fd new_memory() { return Fd(::memfd_create("quorate-mapped-file", MFD_CLOEXEC)); }

}  // namespace

Mirror::Mirror(const Contents& contents) : memory_(new_memory()) {
  assign(contents);
  mirrors.insert(memory_.get());
}

Mirror::~Mirror() { mirrors.erase(memory_.get()); }

void Mirror::unshare_all() {
  for (const int number : mirrors) {
    const Fd copy = new_memory();
    need_mirror(::ftruncate(copy.get(), ::lseek(number, 0, SEEK_END)) == 0);
    for (off_t from = 0; (from = ::lseek(number, from, SEEK_DATA)) >= 0;) {
      off_t to = from;
      const off_t size = ::lseek(number, from, SEEK_HOLE) - from;
      need_mirror(::copy_file_range(number, &from, copy.get(), &to, size, 0) > 0);
    }
    need_mirror(::dup3(copy.get(), number, O_CLOEXEC) == number);
  }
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
