"""One broken test among sound ones with ordinary timeouts, which must not bury its failure."""
import threading
import unittest


class Margins(unittest.TestCase):
    def wait_for_answer(self, seconds: float) -> None:
        answered = threading.Event()
        threading.Timer(0.001, answered.set).start()
        self.assertTrue(answered.wait(seconds), "no answer in time")

    def test_broken(self) -> None:
        self.fail("the one failure")

    def test_login(self) -> None:
        self.wait_for_answer(0.05)

    def test_search(self) -> None:
        self.wait_for_answer(0.08)

    def test_upload(self) -> None:
        self.wait_for_answer(0.1)
