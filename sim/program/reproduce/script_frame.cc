#include "sim/program/reproduce/script_frame.h"

#include <sstream>

#include "sim/linux/host/host_files.h"
#include "sim/linux/interface/machine_paths.h"
#include "sim/program/reproduce/shell_text.h"
#include "sim/program/system/error_in_json.h"
#include "sim/program/system/placeholders.h"
#include "sim/support/json/line_pattern.h"
#include "sim/support/text/strings.h"
#include "sim/support/text/utf8.h"
#include "sim/support/text/wording.h"
#include "sim/support/text/words.h"

namespace quorate::sim::program {

namespace {

constexpr std::size_t kScriptColumns = 100;

// @NAME@ is filled in below. Without `unshare` the script would change the host's mounts, so it
// continues only as the first process of the namespaces that it has asked for.
constexpr const char* kBeginning =
    R"sh(control=$1; [[ $1 == ?(control) ]] || { echo "usage: $0 [control]"; exit 2; }
# All happens in namespaces of its own, where your files are read-only. Nothing stays behind.
own=(unshare@USERS@ --mount --net --pid --kill-child --mount-proc)
[ "$$$ALONE" = 1yes ] || { "${own[@]}" true && ALONE=yes exec "${own[@]}" bash "$0" "$@"; exit 2; }
export PATH=$PATH:/usr/sbin:/sbin LC_ALL=C; trap 'exit 2' INT TERM
findmnt -rno TARGET | grep -v ^/proc | xargs -n1 mount -o remount,bind,ro 2>/dev/null
trap 'exit 2' ERR; hash @TOOLS@; ip link set lo up
for folder in @EMPTY@; do mount -t tmpfs none $folder; done
mkdir /run/{data,client} /dev/shm/shared; cd /run
private() { mkdir -p up$1 w$1; mount -t overlay -o lowerdir=$1,upperdir=up$1,workdir=w$1 - $1; }
add() { echo "$2" | cat - /etc/$1 >$1 && mount --bind $1 /etc/$1; true; }
)sh";

constexpr const char* kBasics = R"sh(trap - ERR
as_user=(unshare --map-user=1000 --map-group=1000 env -i @VARIABLES@)
await() { local t=$((SECONDS+$1)); until "${@:2}"; do ((SECONDS<t)) && sleep .1 || return; done; }
servers() (cd /proc; for p in [0-9]*; do [ -e $p/ns/uts -a ! $p/ns/uts -ef 1/ns/uts ] && echo $p
  done)
launch() { (cd data; ${tracer:+"${tracer[@]}" -D} unshare --uts "${as_user[@]}" "$@"@INPUT@
  printf '\nhas exited with code %d\n' $?) &>>$log & }
start() {
  [ "$control" -a "$log" ] && return; log=/run/log.$((++starts)); : >$log; echo "== start $starts"
@LAUNCHES@  tracer=
}
)sh";

struct Function {
  const char* name;
  const char* text;
  std::vector<const char*> calls = {};  // later ones
};

// Without faults in the control, a node that still runs is not started again. `is_gone` lists
// the processes twice, since one listing can miss a daemon that is just forking.
const std::vector<Function>& optional_functions() {
  static const std::vector<Function> kAll{
      {"settle", R"sh(has_failed() { grep -q '^has exited with code [1-9]' $log; }
is_gone() { (($(grep -c '^has exited' $log) >= @COMMANDS@)) && [ -z "$(servers; servers)" ]; }
is_decided() { up=; @IS_UP@ && up=yes || has_failed || is_gone; }
settle() { await 20 is_decided && sleep 0.5 && [ "$up" ] && ! has_failed; }
broken() { tail $log client/errors 2>&- | cat -v; echo 'It fails without faults.'; exit 2; })sh"},
      {"stays",
       R"sh(is_other() { ask "${@:2}" >/dev/null; [[ $answer == @SUCCESS@ && $answer != $1 ]]; }
stays() { await $WAIT is_other "$@"; seen "$@"; }  # a write may take that long to show)sh",
       {"seen"}},
      {"seen",
       R"sh(# The first word is the answer that belongs to the failure.
seen() { ask "${@:2}"; [[ $answer == $1 ]] || { differs=yes; false; }; })sh",
       {"ask"}},
      {"ask", R"sh(ask() {
@ASK@
  printf '%.60s -> %.60s\n' "$*" "$answer" | cat -v
})sh"},
      {"run", R"sh(run() { (cd $1; timeout 30 "${as_user[@]}" "${@:2}") &>output; local code=$?
  tail -n 5 output | cat -v; [[ $code != 12[67] ]] || exit 2; return $code; })sh"},
      {"aim", R"sh(aim() { : >trace; [ "$control" ] || tracer=(strace -fAo /run/trace "$@"); }
struck() { [ "$control" ] || await 8 grep -qE "$1.*(INJECTED|DELAYED)" trace ||
  { echo "No $1 has come"; exit 2; }; })sh"},
      {"attach",
       R"sh(attach() { [ "$tracer" ] || return; ("${tracer[@]}" -p "$(servers)" 2>attached &)
  await 5 grep -qs attached attached; sleep 0.2; tracer=; rm attached; })sh"},
      {"kill_one", R"sh(kill_one() { [ "$control" ] || { pkill -KILL -n -x "$1"; sleep 1; }; })sh"},
      {"stop", R"sh(stop() { [ "$control" ] && return; echo '== SIGTERM'
  kill $(servers); await 10 eval '[ -z "$(servers)" ]'; })sh"},
      {"has_ended", R"sh(has_ended() {  # a command that goes into the background exits with 0
  (($1)) && grep -q "with code $1$" $log ||
    { [ -z "$(servers)" ] && grep -q 'code 0$' $log; }; })sh"},
      {"await_end", R"sh(await_end() { [ "$control" ] || await 5 grep -q '^has exited' $log; })sh"},
      {"write_back",
       R"sh(# As the kernel may at any time: it writes the journal, and all files but those named.
write_back() { touch @DISK@/.new; find @DISK@ -type f "$@" -exec sync {} +; rm @DISK@/.new; })sh"},
      {"keep_pages",
       R"sh(keep_pages() {  # FILE COPY PAGE...: the drive has written only these of the new pages
  [ "$control" ] || for n in "${@:3}"; do
    dd if=$2 of="$1" bs=4k count=1 skip=$n seek=$n conv=notrunc status=none; done; })sh"},
      {"lose_power",
       R"sh(lose_power() {  # the copy has only what the kernel has written to the disk
  [ "$control" ] && return; echo '== power loss'; kill -STOP $(servers) 2>/dev/null; cp disk copy
  crash >/dev/null; umount -l @VIEWED@@DISK@ && mv copy disk &&
    mount -o loop disk @DISK@@VIEWS@ || exit 2; })sh",
       {"crash"}},
      {"crash", R"sh(crash() { [ "$control" ] && return; echo '== SIGKILL'
  await 5 eval '! kill -KILL $(servers)@TRACERS@ 2>/dev/null'; sleep 0.2; })sh"},
  };
  return kAll;
}

constexpr const char* kAskByResp = R"sh(  local request="*$#"$'\r' word; answer=
  for word; do request+=$'\n$'${#word}$'\r\n'$word$'\r'; done
  { cat <<<"$request" >&3; read -rt 5 answer <&3
    [[ $answer != '$'[0-9]* ]] || read -r answer <&3; } 3<>/dev/tcp/@SERVER@
  answer=${answer%$'\r'})sh";

constexpr const char* kAskByProgram =
    R"sh(  read -r answer < <(cd client; timeout 10 "${as_user[@]}" @CLIENT@ <<<"$*" 2>>errors))sh";

constexpr const char* kAskByHttp = R"sh(  : >body
  if [ $1 = write ]; then answer=$(@WRITE@)
  else answer=$(@READ@); fi
  answer+=" $(cat body)")sh";

// An answer that begins with "error" no longer matches the pattern of a success.
constexpr const char* kCheckOfBody = R"sh(
  local wanted=@PATTERN@ text=${answer#* }
  [[ @APPLIES@ ]] && ! printf '%s\0' "${text%$'\r'}" | LC_ALL=C grep -Pzq -- "$wanted" &&
    answer="error $answer")sh";

constexpr const char* kCheckForError = R"sh(
  local error=@PATTERN@
  [[ $answer == 2??' {'* && ${answer,,} =~ $error@UNLESS@ ]] && answer="error $answer")sh";

// Instead of kCheckForError, for a server that says whether it has succeeded. `top` is the answer
// without its nested objects.
constexpr const char* kCheckForSuccess = R"sh(
  local error=@PATTERN@ inner='(\{.*)\{[^{}]*\}(.*)' all=${answer,,} top=${answer,,}
  local yes=@SUCCESS@
  local no=@FAILURE@
  while [[ $top =~ $inner ]]; do top=${BASH_REMATCH[1]}1${BASH_REMATCH[2]}; done
  [[ $1 == read && $top =~ $yes ]] && all=$top
  [[ $answer == 2??' {'* && ($all =~ $error || $1 == write && $top =~ $no)@UNLESS@ ]] &&
    answer="error $answer")sh";

using Fillings = std::map<std::string, std::string, std::less<>>;

// In one pass, so that no program's text is taken for a name.
std::string filled_in(std::string_view text, const Fillings& fillings) {
  std::string result;
  while (!text.empty()) {
    const std::size_t end = text.starts_with('@') ? text.find('@', 1) : text.npos;
    const auto found = end == text.npos ? fillings.end() : fillings.find(text.substr(1, end - 1));
    result += found == fillings.end() ? text.substr(0, 1) : found->second;
    text.remove_prefix(found == fillings.end() ? 1 : end + 1);
  }
  return result;
}

// With "$2" for {key}, and "$3" for {value}.
std::string word_with_request(const ShellText& shell, const std::string& marked) {
  const std::string text = as_in_system_file(marked);
  const std::size_t at = std::min(text.find("{key}"), text.find("{value}"));
  if (at == text.npos) return shell.word(text);
  const std::string rest = text.substr(text.find('}', at) + 1);
  return (at == 0 ? "" : shell.word(text.substr(0, at))) +
         (text[at + 1] == 'k' ? "\"$2\"" : "\"$3\"") +
         (rest.empty() ? "" : word_with_request(shell, rest));
}

std::string curl_for(const ShellText& shell, const HttpRequest& request) {
  std::string line =
      "curl -gsLm5 --noproxy '*' -o body -w '%{http_code}' -X " + shell.word(request.method);
  bool has_type = request.body.empty();
  for (const auto& [name, text] : request.headers) {
    line += " -H " + word_with_request(shell, std::string(name).append(": ") += text);
    has_type = has_type || header_name(name) == "content-type";
  }
  if (!has_type) line += " -H " + shell.word("Content-Type: " + request.content_type());
  if (!request.body.empty()) line += " --data-raw " + word_with_request(shell, request.body);
  return line + ' ' + word_with_request(shell, "http://" + request.authority + request.target);
}

bool states_success(const RecordedRun& recorded) {
  const LinePattern either(std::string(kSuccessInJson) + '|' + kFailureInJson);
  return std::ranges::any_of(recorded.tries, [&](const RecordedRun::Try& one) {
    return either.is_in(ascii_lower(one.answer));
  });
}

// That needs a nested error which the trial has found to be harmless.
bool confirms_with_error(const RecordedRun& recorded) {
  const LinePattern error(kErrorInJson);
  return std::ranges::any_of(recorded.tries, [&](const RecordedRun::Try& one) {
    return one.asked.is_write() && one.end == TryEnd::succeeded &&
           error.is_in(ascii_lower(one.answer));
  });
}

// Returns the lines of `ask` that read a body as HttpInterpreter does.
std::string body_checks(const PlainRun& run) {
  const HttpMeanings& meanings = run.system.http_client().statuses;
  const auto check = [](const std::string& condition, const std::string& pattern) {
    const std::string quoted = ShellText::literal(LinePattern::for_grep(pattern));
    return pattern.empty() ? ""
                           : filled_in(kCheckOfBody, {{"APPLIES", condition}, {"PATTERN", quoted}});
  };
  std::string missing;
  for (const std::int64_t status : meanings.missing)
    if (status / 100 != 2)  // with such a status, any other body is a value
      missing += (missing.empty() ? "" : "|") + std::to_string(status);
  // Where the user says what a body means, an error in it does not count.
  std::string unless = meanings.confirmed_body.empty() && !confirms_with_error(run.recorded)
                           ? ""
                           : " && $1 != write";
  if (std::ranges::any_of(meanings.missing, [](std::int64_t status) { return status / 100 == 2; }))
    unless += " && $1 != read";
  return filled_in(states_success(run.recorded) ? kCheckForSuccess : kCheckForError,
                   {{"PATTERN", ShellText::literal(kErrorInJson)},
                    {"SUCCESS", ShellText::literal(kSuccessInJson)},
                    {"FAILURE", ShellText::literal(kFailureInJson)},
                    {"UNLESS", unless}}) +
         check("$1 == write", meanings.confirmed_body) +
         check("$1 == read && ${answer%% *} == @(" + missing + ')', meanings.missing_body);
}

std::string ask_text(const PlainRun& run, const ShellText& shell) {
  const System& system = run.system;
  const System::Node& node = system.nodes.front();
  if (system.speaks_http())
    return filled_in(kAskByHttp, {{"WRITE", curl_for(shell, node.http_write)},
                                  {"READ", curl_for(shell, node.http_read)}}) +
           body_checks(run);
  if (system.speaks_resp())
    return filled_in(
        kAskByResp, {{"SERVER", to_text(node.server.ip) + '/' + std::to_string(node.server.port)}});
  return filled_in(kAskByProgram, {{"CLIENT", shell.command(system.client_command(1))}});
}

std::string is_up_text(const PlainRun& run) {
  const auto answers = [](const RecordedRun::Call& call) {
    return call.what.object == CallClass::Object::client;
  };
  const std::uint16_t port = run.system.nodes.front().server.port;
  if (port != 0 && !run.system.has_client_program())
    return "ss -Hltn sport = :" + std::to_string(port) + " | grep -q .";
  return std::ranges::any_of(run.recorded.calls, answers) ? "ss -Hltu | grep -q ." : "sleep 0.5";
}

// Those that hold the user's programs stay as they are.
std::string folders_to_empty(const System& system) {
  std::string all = "/run /dev/shm";
  for (const std::string folder : {"/var/lib", "/var/log", "/var/tmp"})
    if (std::ranges::none_of(system.folders,
                             [&](const std::string& own) { return own.starts_with(folder); }))
      all += ' ' + folder;
  return all;
}

// Returns the lines that make the project writable, and whatever else the node has changed. The
// changes are stored in the script's data folder.
std::string project_text(const PlainRun& run, const ShellText& shell) {
  const Project& project = *run.system.project;
  std::set<std::string> folders{project.folder + '/', "/tmp/"};
  std::string text, viewed, last;
  const auto add_folder = [&](const std::string& folder) {
    folders.insert(folder);
    text += "mkdir -p data/up" + shell.word(folder);
  };
  // The script's user may not own these files, so it gets copies.
  for (const std::string& path : run.recorded.changed_paths) {
    add_folder(host::is_folder(path) ? path + '/' : path.substr(0, path.rfind('/') + 1));
    text += host::is_file(path) ? "; cp {,data/up}" + shell.word(path) + '\n' : "\n";
  }
  for (const std::string& path : project.hidden) {
    add_folder(path.substr(0, path.rfind('/') + 1));
    text += "; mknod data/up" + shell.word(path) + " c 0 0  # hides it\n";
  }
  for (const std::string& folder : folders)
    if (last.empty() || !folder.starts_with(last))
      viewed += (viewed.empty() ? "" : " ") + shell.word(last = folder);
  return text + "viewed=(" + viewed + R"sh()
views() { for f in "${viewed[@]}"; do mkdir -p data/{up,w}"$f"
  mount -t overlay -o "userxattr,lowerdir=$f,upperdir=data/up$f,workdir=data/w$f" - "$f" || return
  done; }; views; mkfifo input
)sh";
}

std::string files_text(const PlainRun& run, const ShellText& shell, const ScriptSteps& steps) {
  const System& system = run.system;
  std::string text = system.project ? "" : "private /tmp; ";
  for (const std::string& top : folders_of_files(system))
    text += "private " + shell.word(top) + "; ";
  const std::string names = system.name_of(1) + ' ' + system.roles.front().name;
  text += "add hosts " + shell.word(to_text(address_of(1)) + ' ' + names) + "\" $HOSTNAME\"" +
          "; add passwd " + shell.word("quorate:x:1000:1000::/data:/bin/sh") + '\n';
  if (!steps.disk.empty())
    text +=
        "truncate -s 1G disk; mkfs.ext4 -q -b 4096 disk; mount -o loop disk " + steps.disk + '\n';
  if (system.project) text += project_text(run, shell);
  for (const auto& [path, contents] : system.nodes.front().files) {
    std::istringstream lines(contents);
    text += std::string("printf '%s") + (contents.ends_with('\n') ? "\\n'" : "'");
    for (std::string line; std::getline(lines, line, contents.ends_with('\n') ? '\n' : '\0');)
      text += ' ' + shell.word(line);
    text += " | install -D -m 755 /dev/stdin " + shell.word(path) + '\n';
  }
  return text;
}

std::string comment_of(const std::string& text) {
  std::string comment;
  std::istringstream lines(reports::wrapped(reports::printable(text), 0, kScriptColumns - 2));
  for (std::string line; std::getline(lines, line);) comment += "# " + line + '\n';
  return comment;
}

std::string head_of(const PlainRun& run, const reports::Script& script) {
  constexpr std::size_t kLongestSentence = 280;
  return "#!/bin/bash\n" + std::string(reports::kScriptMark) +
         ", which this script does not need. " +
         (script.needs_root ? "IT NEEDS ROOT, for a loop device.\n" : "It needs no root.\n") +
         comment_of(reading::shown(run.result.violated()->sentence, kLongestSentence)) +
         comment_of(
             "Exit code 1 shows this failure, 0 means that it has not happened, and 2 that a "
             "step went wrong. " +
             std::string(script.has_control ? R"(With the argument "control" there is no fault. )"
                                            : "") +
             "Debian's packages: " + script.packages + '.');
}

// Short steps share a line, but each start begins a new one.
std::string steps_text(const ScriptSteps& steps) {
  std::string text, line;
  for (std::size_t nth = 0; nth < steps.lines.size(); ++nth) {
    const std::string& step = steps.lines[nth];
    const bool begins_life =
        step == "start" && nth > 0 && !steps.lines[nth - 1].starts_with("aim ");
    if (!line.empty() &&
        (begins_life || step.starts_with("aim ") || line.size() + step.size() + 2 > kScriptColumns))
      text += std::exchange(line, {}) + '\n';
    line += (line.empty() ? "" : "; ") + step;
  }
  return text + line + "\nif " + steps.verdict +
         "; then\n  tail -n 8 $log | cat -v; echo 'The failure has happened.'; exit 1\nfi\n" +
         steps.doubt + " && { echo 'Something else is wrong.'; exit 2; }\n" +
         "echo 'The failure has not happened.'\n";
}

}  // namespace

reports::Script framed(const PlainRun& run, const ScriptSteps& steps) {
  const System& system = run.system;
  const ShellText shell(system);
  std::set<std::string> used = steps.functions;
  const bool traces = used.contains("aim"), kills = traces || used.contains("kill_one");
  reports::Script script{.needs_root = !steps.disk.empty(), .has_control = steps.has_faults()};
  std::string tools = "ip ss", launches;
  script.packages = "iproute2";
  for (const auto& [is_needed, tool, package] : {std::tuple{traces, "strace", "strace"},
                                                 {kills, "pkill", "procps"},
                                                 {script.needs_root, "mkfs.ext4", "e2fsprogs"},
                                                 {system.speaks_http(), "curl", "curl"}})
    if (is_needed) (tools += ' ') += tool, (script.packages += ", ") += package;
  for (const SystemCommand& command : system.nodes.front().run)
    launches += "  launch " + shell.command(command) + '\n';
  const Fillings fillings{{"USERS", script.needs_root ? "" : " --map-root-user"},
                          {"TOOLS", tools},
                          {"TRACERS", traces ? " $(pgrep -x strace)" : ""},
                          {"EMPTY", folders_to_empty(system)},
                          {"VARIABLES", shell.variables()},
                          {"LAUNCHES", launches},
                          {"COMMANDS", std::to_string(system.nodes.front().run.size())},
                          {"IS_UP", is_up_text(run)},
                          {"ASK", system.has_client() ? ask_text(run, shell) : ""},
                          {"SUCCESS", success_pattern(system)},
                          {"VIEWED", system.project ? R"("${viewed[@]}" )" : ""},
                          {"VIEWS", system.project ? " && views" : ""},
                          {"INPUT", system.project ? " <>/run/input" : ""},
                          {"DISK", steps.disk}};
  std::string body = files_text(run, shell, steps) + filled_in(kBasics, fillings);
  for (const Function& function : optional_functions()) {
    if (!used.contains(function.name)) continue;
    used.insert(function.calls.begin(), function.calls.end());
    body += filled_in(function.text, fillings) + '\n';
  }
  body += '\n' + steps_text(steps);
  script.text = head_of(run, script);
  if (body.contains("\"$here\""))
    script.text += "here=" + ShellText::literal(shell.here) +
                   "; here=$(realpath \"${HERE:-$here}\")  # the files that the commands name\n";
  if (steps.awaits_recovery || used.contains("stays")) {
    // The clock of bash has whole seconds, so a wait may be one shorter.
    script.wait_s = (run.scenario.recover_within_ms + 999) / 1000 + 1;
    script.text += "WAIT=${WAIT:-" + std::to_string(script.wait_s) +
                   "}; [[ $WAIT == [1-9]*([0-9]) ]] || "
                   "{ echo 'WAIT: the seconds for a recovery'; exit 2; }\n";
  }
  if (body.contains("$(dots ")) body.insert(0, "dots() { printf \"%$1s\" | tr ' ' .; }\n");
  script.text += filled_in(kBeginning, fillings) + body;
  return script;
}

}  // namespace quorate::sim::program
