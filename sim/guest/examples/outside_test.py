"""The installed library, used from an empty folder as its pages say.

outside_test.py BUILD [unittest's arguments]
"""
import os
import pathlib
import re
import shutil
import socket
import subprocess
import sys
import tempfile
import time
import unittest

BUILD = pathlib.Path(sys.argv.pop(1)).resolve()
EXAMPLES = pathlib.Path(__file__).resolve().parent
PAGES = EXAMPLES.parents[1] / "docs"


def blocks(page):
    """The code blocks of a page, each as (language, text)."""
    return re.findall(r"^```(\w+)\n(.*?)^```$", (PAGES / page).read_text(), re.M | re.S)


def block_with(part):
    return next(text for _, text in blocks("library.md") if part in text)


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
    @classmethod
    def setUpClass(cls):
        cls.root = pathlib.Path(tempfile.mkdtemp())
        cls.addClassCleanup(shutil.rmtree, cls.root)
        subprocess.run(["meson", "install", "--quiet", "--no-rebuild", "--tags", "devel",
                        "--destdir", cls.root, "-C", BUILD], check=True)
        cls.headers = next(cls.root.rglob("replica.h")).parent
        prefix = cls.headers.parent.parent
        for package in cls.root.rglob("*.pc"):  # it was not installed where it thinks
            package.write_text(package.read_text().replace("prefix=", f"prefix={cls.root}", 1))
        os.environ.update(PKG_CONFIG_PATH=str(package.parent), CMAKE_PREFIX_PATH=str(prefix))
        os.environ.pop("MALLOC_PERTURB_", None)

    def setUp(self):
        self.folder = pathlib.Path(tempfile.mkdtemp(dir=self.root))
        shutil.copy(EXAMPLES / "first.cc", self.folder)

    def shell(self, command, code=0):
        run = subprocess.run(command, shell=True, cwd=self.folder, text=True,
                             stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertEqual(run.returncode, code, f"{command}\n{run.stdout}")
        return run.stdout

    def play(self, console):
        """Runs each command. The lines quoted after it must be in its output."""
        for line in console.splitlines():
            if line.startswith("$ "):
                output = self.shell(line[2:], 1 if line.endswith("# exit code 1") else 0)
            elif line != "...":
                self.assertIn(line, output.splitlines(), output)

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
        self.assertEqual(block_with("struct Primary"), (self.folder / "first.cc").read_text())
        self.play(block_with("$ ./first"))

    def with_main(self, example, main):
        """Writes an example to mine.cc, with something else in place of its main()."""
        text = (EXAMPLES / example).read_text()
        (self.folder / "mine.cc").write_text(text[:text.index("int main(")] + main)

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
            TEST(Picky, Fails) { EXPECT_EQ(sweep<Picky>({.seeds = 1, .scenario = "small"}), ""); }""")
        self.shell("g++ mine.cc $(pkg-config --cflags --libs quorate gtest_main)")
        self.assertIn("QUORATE_REPLAY=small:", self.shell("./a.out --gtest_filter='Primary*'", 1))
        self.assertIn("host.self()", self.shell("./a.out --gtest_filter='Picky*'", 1))

    def test_a_meson_project_finds_the_planted_bug(self):
        (self.folder / "meson.build").write_text(block_with("dependency('quorate'"))
        self.shell("meson setup build && ninja -C build")
        self.assertIn("always_linearizable", self.shell("build/first", 1))

    @unittest.skipUnless(shutil.which("cmake"), "CMake is not installed")
    def test_a_cmake_project_finds_the_planted_bug(self):
        (self.folder / "CMakeLists.txt").write_text(block_with("find_package"))
        self.shell("cmake -G Ninja -B build && ninja -C build")
        self.assertIn("always_linearizable", self.shell("build/first", 1))


unittest.main()
