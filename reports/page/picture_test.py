#!/usr/bin/env python3
"""Draws SVG files with librsvg, which is not a browser, and checks their pixels.

picture_test.py QUORATE [CLASS.CASE]...
"""
import collections
import os
import pathlib
import re
import shutil
import struct
import subprocess
import sys
import tempfile
import unittest
import zlib
from xml.etree import ElementTree

HERE = pathlib.Path(__file__).resolve().parent
MANUAL = sorted((HERE / "../../sim/docs/pictures").glob("*.svg"))
# The light theme comes first in the file, so it wins here.
COLOURS = dict(reversed(re.findall(r"--([\w-]+): #(\w+);", (HERE / "colours.css").read_text())))
STALE_READ = ("deposed_leader_that_reads", "--mistake=reads_unconfirmed")


def predicted(kind: int, left: int, above: int, diagonal: int) -> int:
    """What a PNG filter of that kind has subtracted from a byte."""
    if kind < 4:
        return (0, left, above, (left + above) // 2)[kind]
    estimate = left + above - diagonal
    return min((left, above, diagonal), key=lambda one: abs(estimate - one))


class Pixels:
    """An SVG file as rsvg-convert draws it on black, so that a missing background shows."""

    def __init__(self, svg: pathlib.Path, zoom: float = 1) -> None:
        png = subprocess.check_output(["rsvg-convert", "-b", "black", "-z", str(zoom), svg])
        self.width, self.height, depth, kind = struct.unpack(">IIBB", png[16:26])
        assert depth == 8 and kind in (2, 6), "RGB or RGBA is expected"
        packed, at = b"", 8
        while at < len(png):
            size, name = struct.unpack(">I4s", png[at:at + 8])
            packed += png[at + 8:at + 8 + size] if name == b"IDAT" else b""
            at += size + 12
        self.rows = self.unfiltered(zlib.decompress(packed), step=3 if kind == 2 else 4)

    def unfiltered(self, data: bytes, step: int) -> list[list[str]]:
        rows, size = [], self.width * step
        above = bytearray(step + size)  # each row has a black pixel before its first
        for at in range(0, len(data), size + 1):
            row = bytearray(step) + data[at + 1:at + 1 + size]
            for i in range(step, len(row)):
                row[i] = (row[i] + predicted(data[at], row[i - step], above[i],
                                             above[i - step])) % 256
            rows.append([row[i:i + 3].hex() for i in range(step, len(row), step)])
            above = row
        return rows

    def within(self, x: int, y: int, width: int, height: int) -> collections.Counter[str]:
        """Counts the pixels of each colour."""
        return collections.Counter(
            colour for row in self.rows[y:y + height] for colour in row[x:x + width])


def brightness(colour: str) -> float:
    return sum(bytes.fromhex(colour)) / (3 * 255)


class Pictures(unittest.TestCase):
    quorate: str

    def setUp(self) -> None:
        self.file = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "run.svg"

    def draw(self, *run: str) -> None:
        done = subprocess.run([self.quorate, "replay", *run, "--picture", self.file], check=False,
                              stdout=subprocess.DEVNULL)
        self.assertIn(done.returncode, (0, 1))

    def first_rect(self, path: str) -> tuple[int, int, int, int]:
        """The place of a rectangle below the title, in the picture's pixels."""
        diagram = ElementTree.parse(self.file).find("{*}g[@transform]")
        assert diagram is not None
        rect = diagram.find(path)
        assert rect is not None, path
        x, y, width, height = (int(rect.attrib[key]) for key in ("x", "y", "width", "height"))
        return x, y + int(re.findall(r"\d+", diagram.attrib["transform"])[1]), width, height

    @unittest.skipUnless(shutil.which("rsvg-convert"), "rsvg-convert is not installed")
    def test_each_part_of_a_run_has_its_colour_and_legible_text(self) -> None:
        self.draw(*STALE_READ)
        pixels = Pixels(self.file)
        self.assertEqual({pixels.rows[0][0], pixels.rows[-1][-1]}, {COLOURS["paper"]})
        for part, wash in (("heads']/{*}rect[@class='node", "accent-wash"),
                           ("note plain']/{*}rect[@class='box", "shade"),
                           ("note evidence']/{*}rect[@class='box", "good-wash"),
                           ("note fault']/{*}rect[@class='box", "fault-wash"),
                           ("band wrong']/{*}rect[@class='box", "bad-wash"),
                           ("message plain']/{*}rect[@class='paper", "paper")):
            with self.subTest(part):
                x, y, width, height = self.first_rect(f"{{*}}g[@class='{part}']")
                inside = pixels.within(x + 2, y + 2, width - 4, height - 4)
                self.assertEqual(inside.most_common(1)[0][0], COLOURS[wash])
                text = sum(count for colour, count in inside.items() if brightness(colour) < 0.6)
                self.assertGreater(text, 20)

        veil = bytes.fromhex(COLOURS["fault-veil"])
        x, y, width, height = self.first_rect("{*}rect[@class='affected']")
        shades = map(bytes.fromhex, pixels.within(x + 2, y, 1, height))
        on_white = [255 - (255 - part) * veil[3] / 255 for part in veil[:3]]
        self.assertTrue(any(all(abs(got - wanted) < 2 for got, wanted in zip(shade, on_white))
                            for shade in shades), "the shade of a fault is translucent")

    @unittest.skipUnless(shutil.which("rsvg-convert"), "rsvg-convert is not installed")
    def test_each_picture_of_the_manual_is_dark_on_light(self) -> None:
        self.assertGreaterEqual(len(MANUAL), 5)
        for picture in MANUAL:
            with self.subTest(picture.name):
                pixels = Pixels(picture, zoom=0.5)
                colours = pixels.within(0, 0, pixels.width, pixels.height)
                light = sum(count for colour, count in colours.items() if brightness(colour) > 0.8)
                self.assertTrue(0.8 < light / colours.total() < 0.99, light / colours.total())

    def test_a_picture_needs_nothing_that_office_programs_lack(self) -> None:
        """librsvg knows more of SVG and CSS than they do."""
        self.draw(*STALE_READ)
        picture = ElementTree.parse(self.file).getroot()
        for element in picture.iter():
            self.assertRegex(element.tag, "}(svg|title|g|rect|path|text)$")
            self.assertNotIn("style", element.attrib)
            for paint in ("fill", "stroke"):
                self.assertRegex(element.get(paint, "none"), "^(none|#[0-9a-f]{6})$")
        self.assertRegex(picture.attrib["font-family"], "^DejaVu Sans Mono,.* monospace$")

    def test_a_picture_with_a_style_sheet_from_an_earlier_release_is_replaced(self) -> None:
        self.file.write_text('<svg class="diagram">\n<title>five_records, seed 1</title>\n'
                             "<style>\n:root {\n  --paper: #ffffff;\n")
        self.draw("five_records")
        self.assertIn("SET record-1 one", self.file.read_text())


if __name__ == "__main__":
    Pictures.quorate = os.path.abspath(sys.argv.pop(1))
    unittest.main()
