"""The installed library, used from an empty folder as its pages say.

outside_test.py BUILD [unittest's arguments]
"""
import itertools
import json
import os
import pathlib
import re
import shlex
import shutil
import socket
import subprocess
import sys
import tempfile
import time
import unittest

BUILD = pathlib.Path(sys.argv.pop(1)).resolve()
EXAMPLES = pathlib.Path(__file__).resolve().parent
SOURCE = EXAMPLES.parents[2]
PAGES = SOURCE / "sim/docs/reference"


def blocks(page):
    """The code blocks of a page, each as (language, text)."""
    return re.findall(r"^```(\w+)\n(.*?)^```$", (PAGES / page).read_text(), re.M | re.S)


def block_with(part, page="library.md"):
    return next(text for _, text in blocks(page) if part in text)


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return listener.getsockname()[1]


def ask(ports, request):
    """The first answer of any node that is no refusal."""
    for port in ports * 200:
        try:
            with socket.create_connection(("127.0.0.1", port), timeout=2) as client:
                client.sendall(request + b"\r\n")
                if (answer := client.recv(100))[:1] not in b"-":
                    return answer
        except OSError:
            pass
        time.sleep(0.05)
    return None


class Outside(unittest.TestCase):
    """The library is installed elsewhere than it was configured for, as in a moved prefix."""

    @classmethod
    def setUpClass(cls):
        cls.root = pathlib.Path(tempfile.mkdtemp())
        cls.addClassCleanup(shutil.rmtree, cls.root)
        subprocess.run(["meson", "install", "--quiet", "--no-rebuild", "--tags", "devel",
                        "--destdir", cls.root, "-C", BUILD], check=True)
        cls.headers = next(cls.root.rglob("replica.h")).parent
        prefix = cls.headers.parent.parent
        package = next(cls.root.rglob("quorate.pc"))
        os.environ.update(PKG_CONFIG_PATH=str(package.parent), CMAKE_PREFIX_PATH=str(prefix))
        os.environ.pop("MALLOC_PERTURB_", None)
        cls.use_gcc_of_build()

    @classmethod
    def use_gcc_of_build(cls):
        """The library needs the libstdc++ of its own GCC, which need not be the system's g++."""
        words = shlex.split(json.loads((BUILD / "compile_commands.json").read_text())[0]["command"])
        compiler = list(itertools.takewhile(lambda word: not word.startswith("-"), words))[-1]
        if pathlib.Path(compiler).name.startswith("g++"):
            (cls.root / "tools").mkdir()
            for name in "g++", "c++":
                (cls.root / "tools" / name).symlink_to(shutil.which(compiler))
            os.environ["PATH"] = f"{cls.root / 'tools'}:{os.environ['PATH']}"

    def setUp(self):
        self.folder = pathlib.Path(tempfile.mkdtemp(dir=self.root))
        shutil.copy(EXAMPLES / "first.cc", self.folder)

    def shell(self, command, code=0):
        run = subprocess.run(command, shell=True, cwd=self.folder, text=True,
                             stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertEqual(run.returncode, code, f"{command}\n{run.stdout}")
        return run.stdout

    def with_main(self, example, main):
        """Writes an example to mine.cc, with something else in place of its main()."""
        text = (EXAMPLES / example).read_text()
        (self.folder / "mine.cc").write_text(text[:text.index("int main(")] + main)


class Pages(Outside):
    def play(self, console):
        """Runs each command. Its output must have the quoted lines, where ... is any text."""
        for line in console.splitlines():
            if line.startswith("$ "):
                output = self.shell(line[2:], 1 if line.endswith("# exit code 1") else 0)
            elif line != "...":
                pattern = ".*".join(map(re.escape, line.split("...")))
                self.assertRegex(output, f"(?m)^{pattern}$")

    def patch(self, file, diff):
        for hunk in diff.split("@@\n"):
            old, new = ("".join(line[1:] + "\n" for line in hunk.splitlines() if line[:1] != other)
                        for other in "+-")
            self.assertEqual(file.read_text().count(old), 1, old)
            file.write_text(file.read_text().replace(old, new))

    def test_each_public_header_compiles_alone(self):
        self.shell("g++ -std=c++20 -Wall -Wextra -Werror -fsyntax-only -x c++ "
                   f"-I '{self.headers.parent}' " + " ".join(self.includers()))

    def includers(self):
        for header in self.headers.iterdir():
            (self.folder / header.name).write_text(f"#include <quorate/{header.name}>\n")
            yield header.name

    def test_the_tutorial_works_word_by_word(self):
        source = self.folder / "store.cc"
        steps = {"cpp": source.write_text, "diff": lambda diff: self.patch(source, diff),
                 "console": self.play}
        for language, text in blocks("tutorial.md"):
            steps[language](text)

    def test_the_first_program_does_what_its_page_quotes(self):
        self.play(block_with("$ ./first"))

    def test_a_served_replica_keeps_a_write_when_all_are_killed(self):
        ports = {port: free_port() for port in (7001, 7002, 7003, 7101, 7102, 7103)}
        self.with_main("log.cc", re.sub(r"7[01]0\d", lambda port: str(ports[int(port[0])]),
                                        block_with("serve<")))
        self.shell("g++ mine.cc $(pkg-config --cflags --libs quorate-serve) && mkdir 1 2 3")
        for request, answer in (b"SET k v", b"+OK\r\n"), (b"GET k", b"$1\r\nv\r\n"):
            nodes = [subprocess.Popen(["./a.out", node], cwd=self.folder) for node in "123"]
            try:
                self.assertEqual(ask(list(ports.values())[:3], request), answer)
            finally:
                for node in nodes:
                    node.kill()
                    node.wait()

    @unittest.skipIf(subprocess.call(["pkg-config", "gtest_main"]), "GoogleTest is not installed")
    def test_googletest_fails_for_the_bug_and_for_an_expectation_within_a_replica(self):
        self.with_main("first.cc", "#include <gtest/gtest.h>\n" + block_with("TEST(") + """
            struct Picky : Primary {
              void on_request(Host& host, const RequestId& id, Text command) override {
                EXPECT_EQ(host.self(), 7u);
                Primary::on_request(host, id, command);
              }
            };
            TEST(Picky, Fails) {
              EXPECT_EQ(sweep<Picky>({.seeds = 1, .scenario = "small"}), "");
            }""")
        self.shell("g++ mine.cc $(pkg-config --cflags --libs quorate gtest_main)")
        self.assertIn("QUORATE_REPLAY=small", self.shell("./a.out --gtest_filter='Primary*'", 1))
        self.assertIn("host.self()", self.shell("./a.out --gtest_filter='Picky*'", 1))

    def test_a_meson_project_finds_the_planted_bug(self):
        (self.folder / "meson.build").write_text(block_with("dependency("))
        self.shell("meson setup build && ninja -C build")
        self.assertIn("always_linearizable", self.shell("build/first", 1))

    @unittest.skipUnless(shutil.which("cmake"), "CMake is not installed")
    def test_a_cmake_project_finds_the_planted_bug(self):
        (self.folder / "CMakeLists.txt").write_text(block_with("find_package"))
        self.shell("cmake -G Ninja -B build && ninja -C build")
        self.assertIn("always_linearizable", self.shell("build/first", 1))


SHOP = """
    #include <quorate/registers.h>
    #include <quorate/test.h>
    #include <cassert>
    #include <stdexcept>
    namespace {
    struct Orders { void load(bool is_bad) { if (is_bad) FIRST; } };
    struct Refunds { void load(bool is_bad) { if (is_bad) SECOND; } };
    }
    struct Shop : quorate::Replica {
      quorate::Registers registers;
      std::size_t applied = 0, recovered = 0, reads = 0;
      void start(quorate::Host&, std::span<const Text> records) override {
        recovered = records.size();
      }
      void on_request(quorate::Host& host, const quorate::RequestId& id, Text text) override {
        if (host.self() != 1) return host.answer_elsewhere(id, 1);
        Orders().load(recovered > 0);
        // FRIDAY Refunds().load(text.starts_with("GET") && ++reads == 3 && applied == 0);
        if (text.starts_with("GET")) return registers.read(host, text, id);
        host.append(text);
        registers.apply(host, ++applied, text, id);
      }
      void on_message(quorate::Host&, Node, Text) override {}
    };
    int main(int argc, char** argv) {
      if (argc > 1) return quorate::test_main<Shop>(argc, argv);
      const std::string report =
          quorate::sweep<Shop>({.seeds = 100, .scenario = "small", .failures = "../kept"});
      return std::fputs(report.c_str(), stdout), report.empty() ? 0 : 1;
    }"""


class Team(Outside):
    """A team marks a replica's bug as known. It builds as CMake does, and runs in `build`."""

    def build(self, checkout, source, flags):
        root = self.folder / checkout
        self.shell(f"mkdir -p {root}/src {root}/build && git init -q {root}")
        (root / "src/shop.cc").write_text(source)
        self.shell(f"cd {root}/build && g++ -g {flags} {root}/src/shop.cc -o shop "
                   "$(pkg-config --cflags --libs quorate)")

    def new_places(self, checkout, code):
        command = "./shop sweep small --seeds 100 --failures ../kept --json"
        result = json.loads(self.shell(f"cd {checkout}/build && {command}", code))
        self.assertEqual(result["warnings"], [])
        return "\n".join(one["place"] for one in result["failures"] if not one.get("known"))

    def week(self, first, second, flags=""):
        """Each bug is its code, and a pattern for its place."""
        source = SHOP.replace("FIRST", first[0]).replace("SECOND", second[0])
        self.build("laptop", source, flags)
        self.assertRegex(self.new_places("laptop", 1), f"^{first[1]}$")
        self.shell("""sed -i 's/"known": false/"known": true/' laptop/kept/*""")

        self.build("ci", "\n\n" + source, "-O2 " + flags)
        self.shell("cp -r laptop/kept ci")
        self.assertEqual(self.shell("cd ci/build && QUORATE_SEEDS=100..199 ./shop"), "")
        self.assertEqual(self.new_places("ci", 0), "")

        self.build("ci", source.replace("// FRIDAY ", ""), "-O2 " + flags)
        self.assertIn("QUORATE_REPLAY=", self.shell("cd ci/build && ./shop", 1))
        self.assertRegex(self.new_places("ci", 1), f"^{second[1]}$")

    @unittest.skipIf(subprocess.call(["pkg-config", "libdw"]), "libdw is not installed")
    def test_a_segfault(self):
        self.week(*((f"*static_cast<volatile int*>(nullptr) = {len(owner)}",
                     f"src/shop.cc: Segmentation fault, in {owner}::load, called by Shop::.*")
                    for owner in ("Orders", "Refunds")))

    def test_an_exception(self):
        self.week(('throw std::runtime_error("torn")',
                   "src/shop.cc: std::runtime_error: torn.*, in Orders::load, called by .*"),
                  ('throw std::logic_error("torn")', "src/shop.cc: std::logic_error: torn.*"))

    def test_an_assertion(self):
        self.week(("assert(!is_bad)", "shop.cc:7: Assertion `!is_bad' failed."),
                  ("assert(!is_bad)", "shop.cc:8: Assertion `!is_bad' failed."))

    @unittest.skipIf(subprocess.call(["pkg-config", "libdw"]), "libdw is not installed")
    def test_an_assertion_of_a_library(self):
        # With one type, the optimiser would merge the two calls that abort.
        self.week(*((f"std::vector<{element}>()[0] = 1",
                     f"src/shop.cc: Assertion '__n < .*, in {owner}::load, called by Shop::.*")
                    for owner, element in [("Orders", "int"), ("Refunds", "long")]),
                  flags="-D_GLIBCXX_ASSERTIONS")

    def test_a_wait_in_the_real_world_has_its_stack(self):
        wait = "{ static std::mutex once; once.lock(), once.lock(); }"
        self.build("laptop", "#include <mutex>" + SHOP.replace("FIRST", wait).replace("SECOND", ""),
                   "")
        self.assertIn("Orders::load at shop.cc:7",
                      self.shell("laptop/build/shop replay small --seed 5", 1))

    def test_a_known_crash_of_earlier_releases_stays_known_and_hides_no_other(self):
        released = SOURCE / "sim/cli/released"
        self.shell(f"cp {released}/0.6.0/replica.txt replica.cc && "
                   "g++ -g replica.cc -o replica $(pkg-config --cflags --libs quorate)")
        for release in "0.6.0", "0.7.0", "0.8.0":
            self.shell(f"cp -r {released}/{release}/known_replica {release}")
            sweep = f"./replica sweep small --seeds 100 --failures {release}"
            self.assertRegex(self.shell(sweep), "(?m)^not tested")
            migrated = self.shell(f"cat {release}/*")
            self.assertIn('"grouping": 9', migrated)
            self.shell(sweep)
            self.assertEqual(self.shell(f"cat {release}/*"), migrated)
            self.assertIn("Single::report", self.shell("SECOND_BUG=1 " + sweep, 1))


CHANCY = """
    #include <random>
    struct Chancy : Primary {
      void on_timer(Host& host) override {
        Primary::on_timer(host);
        const auto now = std::chrono::steady_clock::now().time_since_epoch().count();
        host.wake_after(std::chrono::milliseconds(30 + std::random_device()() % 40 + now % 7));
      }
    };
    int main(int argc, char** argv) {
      std::random_device real;
      if (real() == real() && real() == real()) return 9;
      return test_main<Chancy>(argc, argv);
    }"""
LIBS = "$(pkg-config --libs quorate)"
# Mangled names: a table, guard or local of something, and then its outermost namespace.
WITHIN = r"_Z(T[VISTCHW]|Thn\d+_|G[VR]|Z|P|K)*N?[VKRO]*"
OURS = re.compile(WITHIN + "(7quorate|13quorate_cli11|16quorate_nlohmann)")
STANDARD = re.compile(WITHIN + r"(S[tabsiod]|9__gnu_cxx)|_ZT[IS]P?(Do)?F|_Z(n[wa]mPv|d[la]PvS_)$"
                      r"|DW\.ref\.|__clang_call_terminate")


class Linking(Outside):
    """A replica whose runs depend on std::chrono and std::random_device, linked in many ways."""

    def setUp(self) -> None:
        super().setUp()
        self.with_main("first.cc", CHANCY)

    def compile(self, flags: str = "", source: str = "mine.cc") -> str:
        """The path of the object file. Tests share it, unless their flags differ."""
        target = self.root / (re.sub(r"\W", "_", flags + source) + ".o")
        if not target.exists():
            self.shell(f"g++ -c -fPIC {flags} {source} -o {target} "
                       "$(pkg-config --cflags quorate)")
        return str(target)

    def digest(self, link: str) -> str:
        self.shell(link)
        result = self.shell("./a.out sweep small --seeds 0..2 --json 2>err; true")
        return json.loads(result)["digest"]

    def assert_works(self, link: str) -> None:
        self.assertEqual(self.digest(link), self.digest(f"g++ {self.compile()} {LIBS}"))

    def assert_refused(self, link: str, words: str) -> None:
        self.shell(link)
        self.assertRegex(self.shell("./a.out", 2), rf"\Aquorate: .*{re.escape(words)}.*\n\Z")

    def foreign_symbols(self, archive: str) -> set[str]:
        listed = self.shell(f"nm -gP --defined-only {next(self.root.rglob(archive))}")
        symbols = re.findall(r"^(\S+) (\w) ", listed, re.M)
        self.assertGreater(len(symbols), 100)
        return {name for name, kind in symbols
                if not OURS.match(name) and not (kind in "WVu" and STANDARD.match(name))}

    def test_the_archives_define_only_what_the_page_lists(self) -> None:
        table = (PAGES / "library.md").read_text().split("| functions |")[1]
        self.assertEqual(self.foreign_symbols("libquorate.a"), set(re.findall(r"`(\w+)`", table)))
        self.assertEqual(self.foreign_symbols("libquorate-serve.a"), set())

    def test_a_program_keeps_its_own_allocator_and_libraries(self) -> None:
        (self.folder / "own.cc").write_text("""
            #include <cstdlib>
            #define JSON_ASSERT(condition) std::abort()
            #include <nlohmann/json.hpp>
            bool is_json(const char* from, const char* to) {
              return nlohmann::json::accept(from, to);
            }
            namespace CLI {  // of another version
            struct App { void parse(int, const char* const*); ~App(); };
            void App::parse(int, const char* const*) { std::abort(); }
            App::~App() { std::abort(); }
            }
            void* operator new(std::size_t size) { return std::malloc(size ? size : 1); }
            void operator delete(void* memory) noexcept { std::free(memory); }""")
        self.assert_works(f"g++ {self.compile()} {self.compile(source='own.cc')} {LIBS}")
        self.assertIn("sweep", self.shell("./a.out --help"))

    def test_address_sanitizer_still_sees_a_wrong_delete(self) -> None:
        flags = "-fsanitize=address,undefined"
        (self.folder / "wrong.cc").write_text("int unused = (delete new int[4], 0);")
        self.assert_works(f"g++ {flags} {self.compile(flags)} {LIBS}")
        self.shell(f"g++ {flags} {self.compile(flags)} wrong.cc {LIBS}")
        self.assertIn("alloc-dealloc-mismatch", self.shell("./a.out --help", 1))

    def test_thread_sanitizer_works(self) -> None:
        flags = "-fsanitize=thread"
        self.assert_works(f"g++ {flags} {self.compile(flags)} {LIBS}")

    def test_a_static_cxx_library_works(self) -> None:
        self.assert_works(f"g++ -static-libstdc++ -static-libgcc {self.compile()} {LIBS}")

    def test_a_real_random_device_is_refused(self) -> None:
        self.assert_refused(f"g++ {self.compile()} -l:libstdc++.a {LIBS}", "std::random_device")

    def test_a_static_program_is_refused(self) -> None:
        for flag in "-static", "-static-pie":
            self.assert_refused(f"g++ {flag} {self.compile()} {LIBS}", "linked with -static")

    def test_other_containers_are_refused(self) -> None:
        self.assert_refused(f"g++ {self.compile('-D_GLIBCXX_DEBUG')} {LIBS}", "-D_GLIBCXX_DEBUG")

    def test_a_shared_library_works_unless_it_comes_after_the_c_library(self) -> None:
        self.shell(f"g++ -shared -Wl,--no-undefined {self.compile()} {LIBS} -o libmine.so")
        self.assert_works("g++ ./libmine.so")
        (self.folder / "load.cc").write_text("""
            #include <dlfcn.h>
            int main(int argc, char** argv) {
              void* library = dlopen("./libmine.so", RTLD_NOW);
              return ((int (*)(int, char**))dlsym(library, "main"))(argc, argv);
            }""")
        self.assert_refused("g++ load.cc -ldl", "the real clock")

    def test_hidden_stand_ins_are_refused(self) -> None:
        self.assert_refused(f"g++ -Wl,--exclude-libs,ALL {self.compile()} {LIBS}", "the real clock")

    def test_an_older_standard_is_raised_and_a_newer_one_is_kept(self) -> None:
        (self.folder / "std.cc").write_text("#include <quorate/build_check.h>\n__cplusplus\n")

        def standard(flags: str) -> str:
            ours = "$(pkg-config --cflags quorate)"
            return self.shell(flags.format(ours) + " -Werror -E std.cc").split()[-1]

        for compiler in filter(shutil.which, ["g++", "clang++-22"]):
            for flags in " {}", " -std=c++17 {}", " -std=gnu++14 {}":
                self.assertEqual(standard(compiler + flags), "202002L")
            self.assertGreater(standard(compiler + " {} -std=c++2b"), "202002L")
        for flags in "g++ -std=c++23 {}", "g++ -std=gnu++2b {}":
            self.assertGreater(standard(flags), "202002L")


# Before the compiler: notes its command, and takes the object file from our build if that has it.
LAUNCHER = """#!/bin/sh
echo "$*" >>'{commands}'
for word; do
  case $option in -o) object=$word ;; -MF) dependencies=$word ;; esac
  option=$word
done
built='{build}'/${{object#subprojects/quorate/}}
[ -f "$built" ] || exec "$@"
cp "$built" "$object" && echo "$object:" >"$dependencies"
"""


@unittest.skipUnless(shutil.which("cmake") and shutil.which("git"), "CMake or git is not installed")
class Fetched(Outside):
    def setUp(self) -> None:
        super().setUp()
        origin = self.folder / "origin"
        for part in "core", "reports", "scenarios", "sim":
            shutil.copytree(SOURCE / part, origin / part)
        for part in "LICENSE", "README.md", "meson.build":
            shutil.copy(SOURCE / part, origin)
        self.shell("cd origin && git init -q -b main && git add . && "
                   "git -c user.name=test -c user.email=test@example.org commit -qm all")
        self.url = origin.as_uri()
        self.launcher, self.commands = self.folder / "launcher", self.folder / "commands"
        self.launcher.write_text(LAUNCHER.format(commands=self.commands, build=BUILD))
        self.launcher.chmod(0o755)

    def write_recipe(self, name: str, part: str) -> None:
        recipe = block_with(part)
        (self.folder / name).write_text(re.sub(r"https://\S+", self.url, recipe))

    def test_a_meson_project_builds_quorate_from_a_wrap_and_optimises_it(self) -> None:
        (self.folder / "subprojects").mkdir()
        self.write_recipe("subprojects/quorate.wrap", "[wrap-git]")
        self.write_recipe("meson.build", "dependency(")
        self.shell(f"CXX='{self.launcher} g++' meson setup build --force-fallback-for=quorate")
        self.shell("ninja -C build")
        self.assertRegex(self.commands.read_text(), r" -O3 .*libharness_hot\.a")
        self.assertIn("always_linearizable", self.shell("build/first sweep small", 1))

    def test_a_cmake_project_builds_quorate_from_git_with_its_own_flags(self) -> None:
        self.write_recipe("CMakeLists.txt", "FetchContent")
        self.shell(f"cmake -G Ninja -B build -DCMAKE_CXX_COMPILER_LAUNCHER={self.launcher} "
                   "'-DCMAKE_CXX_FLAGS=-DMINE -std=c++20' "
                   "'-DQUORATE_MESON_OPTIONS=-Doptimization=0;--wrap-mode=nodownload'")
        self.shell("ninja -C build")
        self.assertRegex(self.commands.read_text(),
                         r" -O0 .*-DMINE -std=c\+\+20 .*-std=c\+\+23 .*libharness\.a")
        self.assertIn("always_linearizable", self.shell("build/first sweep small", 1))
        self.assertNotRegex(self.shell("cmake build && ninja -C build"), "Building|Linking")


unittest.main()
