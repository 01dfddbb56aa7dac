// What a replica's server tells a test: what the replica says of itself, and the calls that it
// gets.
//
// On real sockets nobody listens.
#pragma once

#include <cxxabi.h>
#include <quorate/units.h>

#include <cstdint>
#include <cstdlib>
#include <exception>
#include <memory>
#include <string>
#include <string_view>
#include <typeinfo>

#include "core/base/ids.h"
#include "core/replica/clock_speed.h"

namespace quorate {

class Witness {
 public:
  virtual ~Witness() = default;

  // A call of that node's replica begins: its name, who has sent the text that it is about (0:
  // nobody), and that text.
  virtual void call_begins(NodeId node, const char* call, std::uint32_t from,
                           std::string_view text) = 0;
  virtual void call_ends(NodeId node) = 0;

  // A replica has sent a message, or appended a record, of that size in the call under way.
  virtual void sends(std::size_t /*bytes*/) {}
  virtual void appends(std::size_t /*bytes*/) {}
  virtual void replaced_log() {}
  // The index-th command was carried out, and all that was appended before is durable.
  virtual void applied(NodeId node, std::uint64_t index, std::string_view command) = 0;
  // False: nobody reads what is noted.
  virtual bool is_recorded() const { return true; }
  virtual void noted(NodeId node, std::string_view line) = 0;
  virtual void reached(std::string_view situation) = 0;
  virtual bool sometimes(NodeId /*node*/, std::string_view /*name*/) { return false; }
  // A message is about to be sent. True: the witness has taken it.
  virtual bool diverts(NodeId /*from*/, NodeId /*to*/, std::string_view /*message*/) {
    return false;
  }
  // A message has arrived. Returns why it is not to be delivered, as in "is lost"; null: it is.
  virtual const char* withholds(NodeId /*from*/, NodeId /*to*/, std::string_view /*message*/) {
    return nullptr;
  }
  // The replica's own assertion, or its Host used as nobody may: the run is over.
  virtual void broken(NodeId node, std::string_view why) = 0;
  // The call under way has thrown an exception.
  virtual void threw(NodeId node, std::string_view what) = 0;

  virtual ClockSpeed clock_speed() const { return {}; }
  // Is added to the seed of Host::random(), for a run that goes on with different dice.
  virtual std::uint64_t other_dice() const { return 0; }
  // What that node's clock shows between its calls. `last` is what it showed in the last one.
  virtual Time clock_of(NodeId /*node*/, Time last) { return last; }
  // Since 1970, at the node's own speed.
  virtual Duration wall_clock_of(NodeId /*node*/) { return {}; }

  // Makes one call of the code under test. False: it has thrown, which is a finding like others.
  template <class Call>
  bool watch(NodeId node, const char* name, std::uint32_t from, std::string_view text,
             const Call& call) {
    call_begins(node, name, from, text);
    bool has_returned = true;
    try {
      call();
    } catch (const std::exception& thrown) {
      threw(node, std::string(thrown.what()) + " (in " + name + ")");
      has_returned = false;
    } catch (...) {
      threw(node, "a value of type " + thrown_type() + " (in " + name + ")");
      has_returned = false;
    }
    call_ends(node);
    return has_returned;
  }

 private:
  static std::string thrown_type() {
    const std::type_info* const type = abi::__cxa_current_exception_type();
    if (type == nullptr) return "unknown";
    const std::unique_ptr<char, decltype(&std::free)> name(
        abi::__cxa_demangle(type->name(), nullptr, nullptr, nullptr), &std::free);
    return name ? name.get() : type->name();
  }
};

}  // namespace quorate
