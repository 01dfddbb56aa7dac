#include "sim/linux/kernel/contents.h"

#include <algorithm>
#include <cstring>

namespace quorate::sim::program {

void Contents::read(std::uint64_t offset, std::span<char> to) const {
  while (!to.empty()) {
    const std::size_t count = std::min<std::size_t>(to.size(), kPage - offset % kPage);
    if (const auto page = pages_.find(page_down(offset)); page != pages_.end())
      std::copy_n(page->second->begin() + offset % kPage, count, to.begin());
    else
      std::fill_n(to.begin(), count, '\0');
    offset += count;
    to = to.subspan(count);
  }
}

Contents::Page* Contents::own_page(std::uint64_t start, bool makes) {
  auto found = pages_.find(start);
  if (found == pages_.end() && !makes) return nullptr;
  if (found == pages_.end()) found = pages_.emplace_hint(found, start, std::make_shared<Page>());
  if (found->second.use_count() > 1) found->second = std::make_shared<Page>(*found->second);
  return found->second.get();
}

void Contents::write(std::uint64_t offset, std::string_view bytes) {
  while (!bytes.empty()) {
    const std::string_view part = bytes.substr(0, kPage - offset % kPage);
    if (Page* const page = own_page(page_down(offset), part.find_first_not_of('\0') != part.npos))
      std::memcpy(page->data() + offset % kPage, part.data(), part.size());
    offset += part.size();
    size_ = std::max(size_, offset);
    bytes.remove_prefix(part.size());
  }
}

void Contents::write_sharing(std::uint64_t offset, std::string_view bytes, const Contents& twin) {
  while (!bytes.empty()) {
    const std::string_view part = bytes.substr(0, kPage - offset % kPage);
    const auto same = part.size() == kPage ? twin.pages_.find(offset) : twin.pages_.end();
    if (same != twin.pages_.end() && part == std::string_view(same->second->data(), kPage) &&
        part.find_first_not_of('\0') != part.npos) {
      pages_[offset] = same->second;
      size_ = std::max(size_, offset + kPage);
    } else {
      write(offset, part);
    }
    offset += part.size();
    bytes.remove_prefix(part.size());
  }
}

void Contents::resize(std::uint64_t size) {
  pages_.erase(pages_.lower_bound(size), pages_.end());
  if (Page* const last = size < size_ ? own_page(page_down(size), false) : nullptr)
    std::fill(last->begin() + size % kPage, last->end(), '\0');
  size_ = size;
}

}  // namespace quorate::sim::program
