#include "sim/linux/host/shared_memo.h"

#include <sys/mman.h>

#include <array>
#include <atomic>

#include "sim/harness/world/cannot_run.h"
#include "sim/harness/world/digest.h"

namespace quorate::sim::program {

// At the same address in all processes. The entries follow it, each followed by its texts.
struct SharedMemo::Table {
  struct Entry {
    std::string_view key, value;
    std::atomic<Entry*> next = nullptr;
  };

  Entry* add(std::string_view key, std::string_view value) {
    const std::size_t size = (2 + (key.size() + value.size()) / sizeof(Entry)) * sizeof(Entry);
    const std::size_t at = used.fetch_add(size);
    if (at + size > kBytes) throw CannotRun("the programs look at too many installed files");
    char* const text = reinterpret_cast<char*>(this) + at + sizeof(Entry);
    value.copy(text + key.copy(text, key.size()), value.size());
    return new (text - sizeof(Entry)) Entry{{text, key.size()}, {text + key.size(), value.size()}};
  }

  std::atomic<std::size_t> used = sizeof(Table);
  std::array<std::atomic<Entry*>, 4096> buckets{};
};

SharedMemo::SharedMemo() {
  void* const memory = ::mmap(nullptr, kBytes, PROT_READ | PROT_WRITE,
                              MAP_SHARED | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
  if (memory == MAP_FAILED)  // NOLINT(performance-no-int-to-ptr)
    throw CannotRun("this machine gives no shared memory for the list of installed files");
  table_ = new (memory) Table;
}

SharedMemo::~SharedMemo() { ::munmap(table_, kBytes); }

std::string_view SharedMemo::get(std::string_view key, const std::function<std::string()>& make) {
  Digest digest;
  digest.add(as_bytes(key));
  Table::Entry* own = nullptr;
  for (auto* link = &table_->buckets[digest.value() % table_->buckets.size()];;) {
    Table::Entry* entry = link->load();
    if (entry == nullptr) {
      if (own == nullptr) own = table_->add(key, make());
      if (link->compare_exchange_strong(entry, own)) return own->value;
    }
    if (entry->key == key) return entry->value;
    link = &entry->next;
  }
}

std::vector<std::string_view> SharedMemo::keys() const {
  std::vector<std::string_view> all;
  for (const Table::Entry* entry : table_->buckets)
    for (; entry != nullptr; entry = entry->next) all.push_back(entry->key);
  return all;
}

std::size_t SharedMemo::bytes_used() const { return table_->used; }

}  // namespace quorate::sim::program
