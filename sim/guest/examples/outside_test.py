"""The installed library, used from an empty folder as its pages say.

outside_test.py BUILD [unittest's arguments]
"""
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

BUILD = pathlib.Path(sys.argv.pop(1)).resolve()
PAGES = pathlib.Path(__file__).resolve().parent.parent


def blocks(page):
    """The code blocks of a page, each as (language, text)."""
    return re.findall(r"^```(\w+)\n(.*?)^```$", (PAGES / page).read_text(), re.M | re.S)


def block_with(part):
    return next(text for _, text in blocks("README.md") if part in text)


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
        shutil.copy(PAGES / "examples/first.cc", self.folder)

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
