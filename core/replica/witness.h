// The interface through which a test observes a replica: the calls that the replica gets, and the
// reports that it makes.
//
// On real sockets no test is observing.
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

  // Called before each call of the replica of `node`. `call` is the function's name, `text` its
  // message or request, and `from` the node that sent it, or 0.
  virtual void call_begins(NodeId node, const char* call, std::uint32_t from,
                           std::string_view text) = 0;
  virtual void call_ends(NodeId node) = 0;

  // Called when the replica sends a message, or appends a record, of size `bytes`.
  virtual void sends(std::size_t /*bytes*/) {}
  virtual void appends(std::size_t /*bytes*/) {}
  virtual void replaced_log() {}
  // Called when `node` has applied `command` at `index`, and its earlier appends are durable.
  virtual void applied(NodeId node, std::uint64_t index, std::string_view command) = 0;
  // Returns whether the lines passed to noted() are used. If not, callers need not format them.
  virtual bool is_recorded() const { return true; }
  virtual void noted(NodeId node, std::string_view line) = 0;
  virtual void reached(std::string_view situation) = 0;
  virtual bool sometimes(NodeId /*node*/, std::string_view /*name*/) { return false; }
  // Called before a message is sent. If it returns true, the witness has taken over the message,
  // and the caller does not send it.
  virtual bool diverts(NodeId /*from*/, NodeId /*to*/, std::string_view /*message*/) {
    return false;
  }
  // Called when a message arrives. Returns null to deliver it, or else a reason, such as "is lost".
  virtual const char* withholds(NodeId /*from*/, NodeId /*to*/, std::string_view /*message*/) {
    return nullptr;
  }
  // Reports a failed assertion of the replica, or a misuse of its Host. This ends the run.
  virtual void broken(NodeId node, std::string_view why) = 0;
  // The call under way has thrown an exception.
  virtual void threw(NodeId node, std::string_view what) = 0;

  virtual ClockSpeed clock_speed() const { return {}; }
  // Returns an offset for the seed of Host::random(), so that a run can continue with different
  // random numbers.
  virtual std::uint64_t seed_offset() const { return 0; }
  // Returns the time on the clock of `node` between its calls. `last` is the time of its last call.
  virtual Time clock_of(NodeId /*node*/, Time last) { return last; }
  // Returns the time since 1970 on the clock of `node`, which runs at the node's own speed.
  virtual Duration wall_clock_of(NodeId /*node*/) { return {}; }

  // Makes one call of the code under test. If it throws, reports that by threw() and returns false.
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

 protected:
  // Returns the name of the exception's type. Requires that one is being handled, as in threw().
  static std::string thrown_type() {
    const std::type_info* const type = abi::__cxa_current_exception_type();
    if (type == nullptr) return "unknown";
    const std::unique_ptr<char, decltype(&std::free)> name(
        abi::__cxa_demangle(type->name(), nullptr, nullptr, nullptr), &std::free);
    return name ? name.get() : type->name();
  }
};

}  // namespace quorate
