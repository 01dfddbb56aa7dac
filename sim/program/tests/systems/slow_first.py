"""A suite that begins with its slow tests. One quick test fails, but only when it runs alone."""
import hashlib
import unittest

plugins: list[str] = []


def encode(_: unittest.TestCase) -> None:
    plugins.append("codec")
    hashlib.pbkdf2_hmac("sha256", b"text", b"salt", 1_000_000)


class Codecs(unittest.TestCase):
    pass


class Utilities(unittest.TestCase):
    def test_lookup(self) -> None:
        self.assertIn("codec", plugins)


for number in range(10):
    setattr(Codecs, f"test_{number}", encode)
for number in range(60):
    setattr(Utilities, f"test_{number}", lambda _: None)
