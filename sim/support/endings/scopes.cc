#include "sim/support/endings/scopes.h"

#include "core/base/config/config.h"

#if QUORATE_HAS_LIBDW

#include <dlfcn.h>
#include <dwarf.h>
#include <elfutils/libdw.h>
#include <fcntl.h>

#include <cstdlib>
#include <memory>
#include <vector>

#include "core/base/fd.h"

namespace quorate::sim::endings {

namespace {

class Libdw {
 public:
  std::string scopes_at(const std::string& path, std::uint64_t address) const {
    const Fd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
    if (library_ == nullptr || !file) return {};
    const std::unique_ptr<Dwarf, decltype(end_)> dwarf(begin_(file.get(), DWARF_C_READ), end_);
    Dwarf_Die unit;
    if (!dwarf || unit_at_(dwarf.get(), address, &unit) == nullptr) return {};
    Dwarf_Die* found = nullptr;
    const int count = scopes_at_(&unit, address, &found);
    std::vector<Dwarf_Die> innermost = taken(found, count);
    if (innermost.empty()) return {};
    std::string lines;
    for (Dwarf_Die& call : scopes_around(innermost.front()))
      if (tag_(&call) == DW_TAG_inlined_subroutine || tag_(&call) == DW_TAG_subprogram)
        lines += name_of(call) + '\t' + qualified_name_of(call) + '\n';
    return lines;
  }

 private:
  template <class Function>
  Function* load(const char* name) const {
    return library_ == nullptr ? nullptr : reinterpret_cast<Function*>(::dlsym(library_, name));
  }

  // Frees the array that libdw has allocated.
  static std::vector<Dwarf_Die> taken(Dwarf_Die* entries, int count) {
    if (count <= 0) return {};
    const std::unique_ptr<Dwarf_Die, decltype(&std::free)> owner(entries, &std::free);
    return {entries, entries + count};
  }

  // Returns `entry` and all that contain it, innermost first.
  std::vector<Dwarf_Die> scopes_around(Dwarf_Die entry) const {
    Dwarf_Die* found = nullptr;
    const int count = scopes_around_(&entry, &found);
    return taken(found, count);
  }

  std::string name_of(Dwarf_Die entry) const {
    const char* const name = name_(&entry);
    return name == nullptr ? "" : name;
  }

  Dwarf_Die declaration_of(Dwarf_Die function) const {
    constexpr int kMostReferences = 8;  // a damaged file may have a cycle
    Dwarf_Attribute reference;
    for (int nth = 0; nth < kMostReferences; ++nth)
      if ((attribute_(&function, DW_AT_abstract_origin, &reference) == nullptr &&
           attribute_(&function, DW_AT_specification, &reference) == nullptr) ||
          referent_(&reference, &function) == nullptr)
        break;
    return function;
  }

  std::string qualified_name_of(Dwarf_Die function) const {
    std::vector<Dwarf_Die> scopes = scopes_around(declaration_of(function));
    for (auto outer = scopes.rbegin(); outer != scopes.rend(); ++outer)
      if (tag_(&*outer) == DW_TAG_subprogram) {
        scopes = scopes_around(declaration_of(*outer));
        break;
      }
    std::string name;
    for (Dwarf_Die& scope : scopes)
      if (const std::string own = name_of(scope);
          !own.empty() && tag_(&scope) != DW_TAG_compile_unit)
        name.insert(0, name.empty() ? own : own + "::");
    return name;
  }

  void* library_ = ::dlopen("libdw.so.1", RTLD_NOW | RTLD_LOCAL);
  decltype(&dwarf_begin) begin_ = load<decltype(dwarf_begin)>("dwarf_begin");
  decltype(&dwarf_end) end_ = load<decltype(dwarf_end)>("dwarf_end");
  decltype(&dwarf_addrdie) unit_at_ = load<decltype(dwarf_addrdie)>("dwarf_addrdie");
  decltype(&dwarf_getscopes) scopes_at_ = load<decltype(dwarf_getscopes)>("dwarf_getscopes");
  decltype(&dwarf_getscopes_die) scopes_around_ =
      load<decltype(dwarf_getscopes_die)>("dwarf_getscopes_die");
  decltype(&dwarf_tag) tag_ = load<decltype(dwarf_tag)>("dwarf_tag");
  decltype(&dwarf_diename) name_ = load<decltype(dwarf_diename)>("dwarf_diename");
  decltype(&dwarf_attr) attribute_ = load<decltype(dwarf_attr)>("dwarf_attr");
  decltype(&dwarf_formref_die) referent_ = load<decltype(dwarf_formref_die)>("dwarf_formref_die");
};

}  // namespace

std::string scopes_at(const std::string& file, std::uint64_t address) {
  static const Libdw kLibdw;
  return kLibdw.scopes_at(file, address);
}

}  // namespace quorate::sim::endings

#else

std::string quorate::sim::endings::scopes_at(const std::string& /*file*/,
                                             std::uint64_t /*address*/) {
  return {};
}

#endif
