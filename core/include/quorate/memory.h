// A heap for a C library under test, which is freed as a whole when the simulated process ends.
//
// A killed replica must not close its library, since a killed process runs no such code. But the
// library's memory still has to be freed. Most such libraries accept custom allocation functions.
// Pass those of Memory, and call use() at the start of each call of the replica; the destructor
// frees all remaining blocks. To find leaks, close the library in Replica::on_orderly_exit(), and
// then call expect_empty().
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdlib>
#include <cstring>
#include <string>

#include <quorate/hooks.h>

namespace quorate {

class Memory {
 public:
  Memory() = default;
  Memory(const Memory&) = delete;
  Memory& operator=(const Memory&) = delete;
  ~Memory() {
    if (current_ == this) current_ = nullptr;
    while (blocks_.next != nullptr) release(blocks_.next);
  }

  // Makes this object the owner of all blocks that are allocated from now on. `call` must be a
  // string literal. The report of a leak gives it as the place of the allocation.
  void use(const char* call = __builtin_FUNCTION()) {
    current_ = this;
    blocks_.call = call;
  }

  // Reports a leak to `test`, as a violation, if any block is still allocated.
  void expect_empty(TestHooks& test) const {
    std::size_t count = 0, bytes = 0;
    const Block* oldest = nullptr;
    for (const Block* block = blocks_.next; block != nullptr; block = block->next) {
      ++count;
      bytes += block->size;
      oldest = block;
    }
    if (oldest == nullptr) return;
    test.broken("a leak of " + std::to_string(bytes) + " bytes in " + std::to_string(count) +
                (count == 1 ? " block" : " blocks") + "; the oldest has " +
                std::to_string(oldest->size) + " bytes and was allocated in " + oldest->call);
  }

  static void* allocate(std::size_t size) {
    if (size > kLargestBlock) return nullptr;
    auto* const block = static_cast<Block*>(std::malloc(sizeof(Block) + size));
    if (block == nullptr) return nullptr;
    Block* const first = current_ == nullptr ? nullptr : &current_->blocks_;
    *block = {nullptr, nullptr, size, ""};
    if (first != nullptr) {
      *block = {first, first->next, size, first->call};
      first->next = block;
    }
    if (block->next != nullptr) block->next->before = block;
    return block + 1;
  }
  static void* allocate_zeroed(std::size_t count, std::size_t size) {
    if (size != 0 && count > kLargestBlock / size) return nullptr;
    void* const memory = allocate(count * size);
    return memory == nullptr ? nullptr : std::memset(memory, 0, count * size);
  }
  static void* reallocate(void* old, std::size_t size) {
    void* const memory = allocate(size);
    if (memory == nullptr || old == nullptr) return memory;
    std::memcpy(memory, old, std::min(size, block_of(old)->size));
    release(block_of(old));
    return memory;
  }
  static void free(void* memory) {
    if (memory != nullptr) release(block_of(memory));
  }

 private:
  struct alignas(std::max_align_t) Block {  // the header that precedes each allocation
    Block* before;
    Block* next;
    std::size_t size;
    const char* call;
  };
  static constexpr std::size_t kLargestBlock = static_cast<std::size_t>(-1) / 2 - sizeof(Block);

  static Block* block_of(void* memory) { return static_cast<Block*>(memory) - 1; }
  static void release(Block* block) {
    if (block->before != nullptr) block->before->next = block->next;
    if (block->next != nullptr) block->next->before = block->before;
    std::free(block);
  }

  static inline Memory* current_ = nullptr;
  Block blocks_{nullptr, nullptr, 0, ""};
};

}  // namespace quorate
