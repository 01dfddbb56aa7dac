#include "sim/store/real/fact_file.h"

#include <fcntl.h>
#include <sys/mman.h>

#include <type_traits>

#include "core/posix/posix_error.h"

namespace quorate::cli {

static_assert(4096 % sizeof(NodeFact) == 0 && std::is_trivially_copyable_v<NodeFact>);

void FactWriter::flush() {
  const std::size_t size = facts_.size() * sizeof(NodeFact);
  if (size > 0 && ::write(fd_, facts_.data(), size) != static_cast<ssize_t>(size)) fd_ = -1;
  facts_.clear();
}

FactFile::FactFile() : fd_(::memfd_create("quorate_facts", MFD_CLOEXEC)) {
  if (!fd_ || ::fcntl(fd(), F_SETFL, O_APPEND) != 0) throw_errno("a file for the members' facts");
}

std::vector<NodeFact> FactFile::read_new() {
  std::vector<NodeFact> facts;
  for (NodeFact fact;; facts.push_back(fact)) {
    const ssize_t count = ::pread(fd(), &fact, sizeof(fact), offset_);
    if (count < 0) throw_errno("reading the members' facts");
    if (count != sizeof(fact)) return facts;
    offset_ += count;
  }
}

}  // namespace quorate::cli
