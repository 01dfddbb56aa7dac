"""What sim/setup does on different systems, whose tools are stand-ins that note their calls.

The nightly's checks `debian` and `recipe` run the script with the real tools.
"""
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
REAL_TOOLS = "bash chmod dirname env grep mkdir rm sed".split()
# It installs a compiler that only knows its version, and that names its own folder in `specs`.
MICROMAMBA = """while [ "$1" != --prefix ]; do shift; done
mkdir -p "$2/bin" "$2/lib/gcc/linux/16"
echo "-rpath $2/lib" >"$2/lib/gcc/linux/16/specs"
printf '#!/bin/sh\\necho 16.2.0\\n' >"$2/bin/x86_64-conda-linux-gnu-g++"
chmod +x "$2"/bin/*"""


class Setup(unittest.TestCase):
    """The system is a Debian with GCC 12 and without Meson's package, until a test changes that."""

    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        self.clone, self.tools = self.folder / "my clone", self.folder / "bin"
        (self.clone / "sim").mkdir(parents=True)
        shutil.copy(ROOT / "sim/setup", self.clone / "sim")
        self.tools.mkdir()
        for name in REAL_TOOLS:
            (self.tools / name).symlink_to(shutil.which(name))
        (self.tools / "python3").symlink_to(sys.executable)
        self.answer("id", "echo 1000")
        self.answer("uname", "echo x86_64")
        self.answer("g++", "echo 12.2.0")
        self.answer("dpkg-query", '[ "$3" != meson ] && echo installed')
        self.answer("apt-cache", "exit 100")
        self.note("sudo", 'exec "$@"')
        self.note("apt-get")
        self.note("meson", f'echo "$CXX" >>{self.folder}/CXX')

    def answer(self, tool: str, script: str) -> None:
        (self.tools / tool).write_text(f"#!/bin/sh\n{script}\n")
        (self.tools / tool).chmod(0o755)

    def note(self, tool: str, script: str = "") -> None:
        self.answer(tool, f'echo {tool} "$@" >>{self.folder}/calls\n{script}')

    def setup(self, *arguments: str, code: int = 0, **variables: str) -> None:
        for name in "calls", "CXX":
            (self.folder / name).write_text("")
        run = subprocess.run([self.clone / "sim/setup", *arguments], cwd=self.folder, text=True,
                             env={"PATH": str(self.tools)} | variables,
                             stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertEqual(run.returncode, code, run.stdout)
        self.output = run.stdout

    def calls(self, tool: str) -> list[str]:
        return re.findall(rf"^{tool} (.*)", (self.folder / "calls").read_text(), re.M)

    def compiler(self) -> list[str]:
        """Returns the words of the CXX that `meson setup` has got."""
        return shlex.split((self.folder / "CXX").read_text().splitlines()[0])

    def test_it_installs_what_is_missing_and_uses_sudo_only_for_that(self) -> None:
        self.answer("g++", "echo 16.2.0")
        self.setup("--prefix=/my prefix")
        self.assertIn("installing with apt-get: meson\n", self.output)
        self.assertRegex(self.calls("apt-get")[-1], r"^install( --[\w-]+)* meson$")
        self.assertEqual(len(self.calls("sudo")), len(self.calls("apt-get")))
        self.assertEqual(self.calls("meson"),
                         ["setup build --prefix=/my prefix", "compile -C build quorate"])
        self.assertEqual(self.compiler(), ["g++"])

    def test_root_needs_no_sudo_and_a_user_without_it_is_told_the_packages(self) -> None:
        self.answer("g++", "echo 16.2.0")
        (self.tools / "sudo").unlink()
        self.setup(code=2)
        self.assertRegex(self.output, "As root, install .*: meson\n")
        self.answer("id", "echo 0")
        self.setup()
        self.assertEqual(len(self.calls("apt-get")), 2)

    def test_without_micromamba_it_names_the_remedy_and_installs_nothing(self) -> None:
        self.setup(code=2)
        self.assertIn("Put micromamba on the PATH", self.output)
        self.assertEqual(self.calls("apt-get"), ["update --quiet"])
        self.assertEqual(self.calls("meson"), [])

    def test_it_prefers_a_gcc_16_that_is_there(self) -> None:
        self.note("micromamba", MICROMAMBA)
        self.answer("g++-16", "echo 16.1.0")
        self.setup()
        self.assertEqual((self.compiler(), self.calls("micromamba")), (["g++-16"], []))
        self.setup(CXX="clang++-22")
        self.assertEqual(self.compiler(), ["clang++-22"])

    def test_it_installs_the_gcc_16_of_the_distribution(self) -> None:
        self.answer("apt-cache", "echo Filename: g++-16.deb")
        self.answer("new-gcc", "echo 16.2.0")
        self.note("apt-get", f'case "$*" in *g++-16) {shutil.which("mv")} '
                             f"{self.tools}/new-gcc {self.tools}/g++-16;; esac")
        self.setup()
        self.assertEqual(self.compiler(), ["g++-16"])

    def test_it_puts_the_gcc_of_conda_forge_into_the_clone_once_and_without_root(self) -> None:
        self.note("micromamba", MICROMAMBA)
        self.answer("dpkg-query", "echo installed")
        self.setup("--no-build")
        self.assertEqual(len(self.calls("micromamba")), 1)
        self.assertEqual(self.calls("sudo") + self.calls("meson"), [])
        self.assertIn("my\\ clone", next(self.clone.rglob("specs")).read_text())
        self.setup()
        self.assertEqual(self.calls("micromamba"), [])
        self.assertEqual(self.compiler(), [str(self.clone / ".toolchain/bin/g++")])

    def test_options_reach_a_build_that_exists(self) -> None:
        (self.clone / "build").mkdir()
        (self.clone / "build/build.ninja").touch()
        self.setup("-Dprefer_static=true", CXX="g++-16")
        self.assertEqual(self.calls("meson")[0], "setup --reconfigure build -Dprefer_static=true")

    def test_no_workflow_spells_out_the_packages(self) -> None:
        for file in "README.md", "sim/docs/ci/github.yaml", ".github/workflows/ci.yaml":
            if (ROOT / file).exists():
                text = (ROOT / file).read_text()
                self.assertIn("sim/setup", text)
                self.assertNotRegex(text, r"\b(lib\w+-dev|ninja-build|libarchive\d+)\b", file)


if __name__ == "__main__":
    unittest.main()
