#include "sim/program/system/secrets_reader.h"

#include "sim/linux/host/host_files.h"
#include "sim/program/system/dotenv.h"
#include "sim/program/system/dotenv_secrets.h"
#include "sim/support/json/json_text.h"
#include "sim/support/json/text_file.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/wording.h"

namespace quorate::sim::program {

namespace {

using reading::in_quotes;

// The run of a pack was made with the files that it has.
void refuse_variables(const Given& key, const std::string& problem) {
  if (!host::is_from_pack()) key.at.complain(problem);
}

class SecretsReader {
 public:
  SecretsReader(const Given& keys, std::filesystem::path folder, System& to)
      : published_(reading::json_line(*keys.value)), folder_(std::move(folder)), to_(to) {}

  TextsByName read_env_file(const Given& key, const Given& own_variables) {
    const std::string& path = *key.value->text();
    if (!host::is_file(folder_ / path))
      refuse_variables(
          key, "there is no file " + in_quotes(path) + "; write it, in CI too, or remove this key");
    const Dotenv file = read_dotenv(path, DotenvDialect::foreman, shell_, key);
    TextsByName variables = file.environment();
    for (const auto& [name, value] : variables) {
      if (name == "PORT" || own_variables[name]) continue;
      to_.secrets[name] = value;
      for (const InterpolationPart& part : parts_of_interpolation(value))
        if (!part.name.empty() && part.written[1] == '{' && file.find(name)->quote != '\'')
          warn(path, *file.find(name),
               "${" + part.name +
                   "} is not expanded; write its value there, or put the whole "
                   "value in single quotes if it is meant literally");
    }
    return variables;
  }

  void read_secret(const std::string& name, const Given& key) {
    const std::string& source = *key.value->text();
    const std::size_t mark = std::min(source.find("#$"), source.rfind('#'));
    const std::string path = source.substr(0, mark), wanted = source.substr(mark + 1);
    const bool is_expression = mark != source.npos && wanted.starts_with('$');
    const bool is_whole = mark == source.npos || host::is_file(folder_ / source) ||
                          (!is_expression && wanted.contains('/'));
    const bool is_of_service = path.contains(',') && !host::is_file(folder_ / path);
    std::string& value = to_.secrets[name];
    if (is_whole)
      value = read_whole_file(source, key);
    else if (is_expression)
      value = read_expression(path, wanted, key);
    else
      value = is_of_service ? read_service_variable(path, wanted, key)
                            : read_variable("", path, wanted, key);
    const bool is_switch = value.size() < kLongValueBytes && is_well_known(value);
    if (is_whole || (!is_expression && !is_of_service && !is_switch))
      to_.all_secrets.values.add(name, value);
    else if (value.size() < kLongValueBytes && !is_switch && !published_.contains(value) &&
             (!is_expression || shell_values_.contains(value)))
      to_.all_secrets.values.add_found(name, value);
    else
      found_.insert(found_.begin(), {name, value});
  }

  // Comes last, so that a declared secret has its own name.
  void add_found_values() {
    for (const auto& [name, value] : found_)
      add_dotenv_value(name, value, published_, to_.all_secrets.values);
  }

 private:
  void warn(const std::string& path, const DotenvVariable& variable, const std::string& text) {
    to_.warnings.insert(path + ", line " + std::to_string(variable.line) + ": " + text);
  }

  // A missing file has no variables. No message quotes a line, which may have a secret. Only
  // the lines that have `needed` must be readable.
  Dotenv read_dotenv(const std::string& path, DotenvDialect dialect, const VariableLookup& outside,
                     const Given& key, const std::string& needed = {}) {
    const std::filesystem::path file = host::resolved(folder_ / path);
    const Dotenv dotenv =
        parse_dotenv(reading::text_from_bytes(host::contents_of(file), file), dialect, outside);
    for (const auto& [number, line] : dotenv.unreadable)
      if (line.contains(needed))
        refuse_variables(key, path + ", line " + std::to_string(number) +
                                  " can't be read; write NAME=VALUE or a # comment" +
                                  (dialect == DotenvDialect::compose
                                       ? ", close each quote and ${...}, and set what that requires"
                                       : ", and close each quote"));
    if (to_.all_secrets.files.insert(file).second)
      for (auto one = dotenv.variables.rbegin(); one != dotenv.variables.rend(); ++one)
        found_.emplace_back(one->name, one->value);
    return dotenv;
  }

  const VariableLookup& lookup_in(const std::string& path, const Given& key) {
    if (!lookups_.contains(path))
      lookups_[path] = lookup_with(shell_, read_dotenv(path, DotenvDialect::compose, shell_, key));
    return lookups_.at(path);
  }

  std::string read_expression(const std::string& path, const std::string& expression,
                              const Given& key) {
    const Interpolated result = interpolated(expression, lookup_in(path, key));
    if (!result.unset.empty())
      refuse_variables(
          key, (host::is_file(folder_ / path)
                    ? in_quotes(path) + " does not set " + result.unset
                    : "there is no file " + in_quotes(path) + " that sets " + result.unset) +
                   ", nor does your shell; set it, in CI too");
    else if (result.is_refused)
      key.at.complain("Compose has no such expression; write ${NAME} or ${NAME:-DEFAULT}");
    return result.value;
  }

  // `paths` are the project's .env, and then a service's files.
  std::string read_service_variable(std::string paths, const std::string& name, const Given& key) {
    const std::string outer = paths.substr(0, paths.find(','));
    for (; paths.ends_with('?') && paths != outer; paths.resize(paths.rfind(','))) {
      paths.pop_back();
      const std::string last = paths.substr(paths.rfind(',') + 1);
      if (read_dotenv(last, DotenvDialect::compose, lookup_in(outer, key), key).find(name) !=
          nullptr)
        return read_variable(outer, last, name, key);
    }
    return paths == outer ? "" : read_variable(outer, paths.substr(outer.size() + 1), name, key);
  }

  // `outer` is the project's .env, or empty.
  std::string read_variable(const std::string& outer, const std::string& path,
                            const std::string& name, const Given& key) {
    const Dotenv file = outer.empty()
                            ? read_dotenv(path, DotenvDialect::compose, shell_, key, name + '=')
                            : read_dotenv(path, DotenvDialect::compose, lookup_in(outer, key), key);
    const DotenvVariable* const variable = file.find(name);
    const bool lacks = variable != nullptr && variable->lacks_variable;
    if (!host::is_file(folder_ / path) ||
        (lacks && !outer.empty() && !host::is_file(folder_ / outer)))
      refuse_variables(
          key, "there is no file " + in_quotes(lacks ? outer : path) + "; write it, in CI too");
    else if (variable == nullptr)
      refuse_variables(
          key, in_quotes(path) + " does not set " + name + "; set it, or remove this secret");
    else if (lacks)
      warn(path, *variable,
           "a variable in this value is not set, and counts as empty; put the "
           "value in single quotes if its $ is meant literally");
    return variable == nullptr ? "" : variable->value;
  }

  std::string read_whole_file(const std::string& path, const Given& key) {
    const std::filesystem::path file = host::resolved(folder_ / path);
    if (!host::is_file(file))
      key.at.complain(
          "there is no file " + in_quotes(path) +
          "; write the secret's value into it, or run `quorate init` again with another --out");
    to_.all_secrets.files.insert(file);
    const std::string bytes = host::contents_of(file);
    // A key may have any bytes. But a password that was saved as UTF-16 is refused with that cause.
    if (starts_with_any(bytes, {"\xFF\xFE", "\xFE\xFF"})) reading::text_from_bytes(bytes, file);
    std::string value(reading::without_byte_order_mark(bytes));
    if (value.ends_with('\n')) value.pop_back();
    // A value of several lines, such as a key in PEM, keeps its own line ends.
    if (const std::size_t end = value.find_first_of("\r\n");
        end != value.npos && value.find_first_not_of("\r\n", end) == value.npos)
      value.resize(end);
    return value;
  }

  const std::string published_;
  const std::filesystem::path folder_;
  System& to_;
  std::vector<std::pair<std::string, std::string>> found_;  // names and values
  std::map<std::string, VariableLookup> lookups_;           // by path
  std::set<std::string> shell_values_;
  const VariableLookup shell_ = [this](const std::string& name) {
    const std::optional<std::string> value = host::variable(name);
    if (value) {
      found_.emplace_back(name, *value);
      shell_values_.insert(*value);
      to_.warnings.insert(name + " comes from your shell, so a replay needs it, too");
    }
    return value;
  };
};

}  // namespace

TextsByName read_secrets(const Given& keys, const std::filesystem::path& folder, System& to) {
  SecretsReader reader(keys, folder, to);
  TextsByName variables;
  if (keys["env_file"]) variables = reader.read_env_file(keys["env_file"], keys["env"]);
  for (const reading::JsonMember& secret : members_of(keys["secrets"].value))
    reader.read_secret(secret.key, keys["secrets"][secret.key]);
  reader.add_found_values();
  return variables;
}

}  // namespace quorate::sim::program
