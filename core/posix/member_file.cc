#include "core/posix/member_file.h"

#include <sstream>

#include "core/base/crc32.h"
#include "core/posix/small_file.h"

namespace quorate {

namespace {

std::string claim_words(NodeId id, std::uint64_t cluster) {
  return "node " + std::to_string(id.value()) + " cluster " + std::to_string(cluster);
}

std::string with_crc(const std::string& words) {
  return words + " crc " + std::to_string(crc32(as_bytes(words))) + "\n";
}

}  // namespace

MemberFile read_member_file(const std::string& folder) {
  const std::string path = folder + "/member";
  if (!is_there(path)) return {MemberFile::State::missing};
  constexpr std::size_t kLongest = 4096;
  const std::string text = head_of(path, kLongest);
  std::string word;
  std::uint32_t id = 0;
  std::uint64_t cluster = 0;
  std::istringstream(text) >> word >> id >> word >> cluster;
  const bool has_crc = text == with_crc(text.substr(0, text.rfind(" crc ")));
  const std::string words = claim_words(NodeId(id), cluster);
  if (text == with_crc(words) || text == words + "\n")
    return {MemberFile::State::intact, {NodeId(id), cluster, has_crc}};
  return {has_crc ? MemberFile::State::newer : MemberFile::State::damaged};
}

bool write_member_file(const std::string& folder, NodeId id, std::uint64_t cluster) {
  return write_whole(folder, "member", with_crc(claim_words(id, cluster)));
}

}  // namespace quorate
