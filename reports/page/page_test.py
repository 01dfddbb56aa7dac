#!/usr/bin/env python3
"""Opens pages in headless Chromium, uses them as a person would, and compares with the run's JSON.

page_test.py QUORATE [CLASS or CLASS.CASE]...: without chromium on the PATH the test is skipped.
"""
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import time
import unittest
import urllib.parse
from typing import Any

SKIPPED = 77
STALE_READ = ("deposed_leader_that_reads", "--mistake=reads_unconfirmed")
HOSTILE = '</script><script>document.title="x"</script><!--'

# Lists that a transaction without an append reads as they were one transaction earlier.
STALE_LISTS = r"""#!/usr/bin/python3
import re, socket
now, before = {}, {}
listener = socket.create_server(("", 7000))
while True:
    client = listener.accept()[0]
    for line in client.makefile():
        seen, before, answer = now if "append" in line else before, dict(now), "ok"
        for key, value in re.findall(r"(k\d+)(?: (\d+))?", line):
            if value:
                now[key] = now.get(key, ()) + (value,)
            else:
                answer += " " + (",".join(seen.get(key, ())) or "-")
        client.sendall(answer.encode() + b"\n")
"""
RELAY = "bash -c 'exec 3<>/dev/tcp/{node}/7000; while read x; do echo $x >&3; head -1 <&3; done'"

# A node that claims to lead, prints more lines than the page shows at once, and hangs after its
# restart. Its replies have a binary body.
CHATTY = r"""#!/usr/bin/python3 -Su
import os, socket, sys, time
if os.path.exists("started"):
    print("ERROR: <img src=x> is locked")
    time.sleep(1000)
open("started", "w")
listener = socket.create_server(("", 7000))
for n in range(600):
    print("line", n, "of", sys.argv[1])
time.sleep(0.05 * int(sys.argv[1]))
print("elected")
while True:
    client = listener.accept()[0]
    is_read = client.recv(4096).startswith(b"GET")
    print("serves")
    client.sendall(b"HTTP/1.0 404 No\r\n\r\n" if is_read else b"HTTP/1.0 200 OK\r\n\r\n\1g@gJ")
    client.close()
"""

# A node that has no value, and says so when a timer expires. Its reply comes in two pieces.
LATE = r"""#!/usr/bin/python3 -Su
import socket, time
listener = socket.create_server(("", 7000))
while True:
    client = listener.accept()[0]
    request = b""
    while b"\r\n\r\n" not in request:
        request += client.recv(4096) or b"\r\n\r\n"
    status = "404 No" if request.startswith(b"GET") else "200 OK"
    time.sleep(0.02)
    print("answers", status)
    client.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    client.sendall(f"HTTP/1.0 {status}\r\n".encode())
    client.sendall(b"Server: late\r\nContent-Length: 0\r\n\r\n")
    while client.recv(4096):
        pass
"""

# The labels of the visible diagrams that overlap another or leave their box, as the browser has
# drawn them.
MISPLACED_LABELS = """[...document.querySelectorAll('svg')].flatMap((svg) => {
  const labels = [...svg.querySelectorAll(':not(.heads) > text')].map((text) => ({
    words: text.textContent,
    at: text.getBoundingClientRect(),
    room: (text.parentNode.querySelector(':scope > .box') || svg).getBoundingClientRect(),
  }));
  const overlap = (one, other) => one !== other && one.left < other.right &&
    other.left < one.right && one.top + 1 < other.bottom && other.top + 1 < one.bottom;
  const isWithin = (at, room) => at.left >= room.left && at.right <= room.right &&
    at.top >= room.top && at.bottom <= room.bottom;
  return labels.filter(({at, room}) => !isWithin(at, room) ||
    labels.some((other) => overlap(at, other.at))).map((label) => label.words);
})"""


class Browser:
    """One tab, driven by the DevTools protocol over a pair of pipes."""

    def __init__(self, profile: pathlib.Path) -> None:
        flags = ["--headless", "--disable-gpu", "--disable-quic", "--no-first-run",
                 "--disable-sync", "--disable-background-networking", "--disable-component-update",
                 "--remote-debugging-pipe", f"--user-data-dir={profile}"]
        if os.geteuid() == 0:
            flags.append("--no-sandbox")
        self.process = subprocess.Popen(
            ["sh", "-c", 'exec chromium "$@" 3<&0 4>&1 </dev/null >/dev/null 2>&1', "sh", *flags],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0)
        self.unread = b""
        self.calls = 0
        self.errors: list[Any] = []
        self.session: dict[str, str] = {}
        target = self.call("Target.createTarget", url="about:blank")
        self.session = self.call("Target.attachToTarget", flatten=True, **target)
        self.call("Runtime.enable")
        self.resize(1400, 900)

    def close(self) -> None:
        self.session = {}
        self.call("Browser.close")
        self.process.communicate()

    def call(self, method: str, **params: Any) -> Any:
        assert self.process.stdin and self.process.stdout
        self.calls += 1
        order = {"id": self.calls, "method": method, "params": params, **self.session}
        self.process.stdin.write(json.dumps(order).encode() + b"\0")
        while True:
            while b"\0" not in self.unread:
                more = self.process.stdout.read(1 << 20)
                assert more, "chromium has ended"
                self.unread += more
            text, self.unread = self.unread.split(b"\0", 1)
            message = json.loads(text)
            if message.get("method") == "Runtime.exceptionThrown":
                self.errors.append(message["params"])
            if message.get("id") == self.calls:
                assert "result" in message, message
                return message["result"]

    def value(self, expression: str) -> Any:
        """As it is once the page has been drawn."""
        drawn = "new Promise((go) => requestAnimationFrame(() => setTimeout(go)))"
        answer = self.call("Runtime.evaluate", expression=f"{drawn}.then(() => {expression})",
                           awaitPromise=True, returnByValue=True)
        assert "exceptionDetails" not in answer, answer
        return answer["result"].get("value")

    def resize(self, width: int, height: int) -> None:
        self.call("Emulation.setDeviceMetricsOverride", width=width, height=height,
                  deviceScaleFactor=1, mobile=False)

    def open(self, url: str) -> None:
        self.call("Page.navigate", url="about:blank")
        opened = self.call("Page.navigate", url=url)
        assert "errorText" not in opened, opened
        deadline = time.monotonic() + 60
        is_ready = {"expression": "document.readyState === 'complete' && "
                    "(document.getElementById('data') ? location.hash : document.title) !== ''"}
        while not self.call("Runtime.evaluate", **is_ready)["result"].get("value"):
            assert time.monotonic() < deadline and not self.errors, self.errors
            time.sleep(0.02)

    def texts(self, selector: str) -> list[str]:
        return list(self.value(
            f"[...document.querySelectorAll({json.dumps(selector)})].map((e) => e.textContent)"))

    def box(self, selector: str) -> dict[str, float]:
        found = f"document.querySelector({json.dumps(selector)})"
        return dict(self.value(f"({found}.scrollIntoView({{block: 'nearest'}}), "
                               f"{found}.getBoundingClientRect().toJSON())"))

    def drag(self, y: float, *xs: float) -> None:
        """With one x it is a click."""
        moves = [("mousePressed", xs[0]), *(("mouseMoved", x) for x in xs[1:]),
                 ("mouseReleased", xs[-1])]
        for kind, x in moves:
            self.call("Input.dispatchMouseEvent", type=kind, x=x, y=y, button="left", clickCount=1)

    def click(self, selector: str) -> None:
        box = self.box(selector)
        self.drag(box["y"] + box["height"] / 2, box["x"] + box["width"] / 2)

    def press(self, key: str) -> None:
        native = {"Tab": {"windowsVirtualKeyCode": 9},
                  "Enter": {"windowsVirtualKeyCode": 13, "text": "\r"}}.get(key, {})
        for kind in ("keyDown", "keyUp"):
            self.call("Input.dispatchKeyEvent", type=kind, key=key, **native)

    def pasted(self) -> str:
        """What the clipboard has."""
        self.value("document.body.appendChild(document.createElement('textarea')).focus()")
        self.call("Input.dispatchKeyEvent", type="keyDown", commands=["paste"])
        return str(self.value("document.activeElement.value"))

    def place(self) -> dict[str, str]:
        """The keys of the address, which follows a moment after a change."""
        address = self.value("new Promise((go) => setTimeout(() => go(location.hash), 200))")
        return dict(urllib.parse.parse_qsl(address[1:]))


class Line:
    """Of `--trace --numbers`."""

    def __init__(self, text: str) -> None:
        parts = re.fullmatch(r"#(\d+) +(\d+)\.(\d+) ms  ([^:]+): (.*)", text)
        assert parts, text
        self.number, self.at_us = int(parts[1]), int(parts[2] + parts[3])
        self.who, self.words = parts[4], parts[5]


class PageTest(unittest.TestCase):
    quorate: str
    folder: pathlib.Path
    browser: Browser

    @classmethod
    def setUpClass(cls) -> None:
        cls.folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.browser = Browser(cls.folder / "profile")
        cls.addClassCleanup(cls.browser.close)

    def tearDown(self) -> None:
        self.assertEqual(self.browser.errors, [])

    def json_of(self, *words: str) -> Any:
        done = subprocess.run([self.quorate, words[0], "--json", *words[1:]], cwd=self.folder,
                              stdout=subprocess.PIPE, check=False)
        self.assertIn(done.returncode, (0, 1))
        return json.loads(done.stdout)

    def open(self, file: str, address: str = "") -> None:
        self.browser.open((self.folder / file).as_uri() + address)
        self.assertEqual(self.browser.value(MISPLACED_LABELS), [])

    def show(self, *words: str, address: str = "") -> Any:
        """Opens the page of that command, and returns its JSON."""
        result = self.json_of(*words, "--page", "page.html")
        self.open("page.html", address)
        return result

    def drawn(self, selector: str) -> str:
        """The text of these items of the first diagram."""
        return " ".join(self.browser.texts(f"#story-diagram {selector} text"))


class Smoke(PageTest):
    def test_it_opens_on_the_whole_story_and_a_click_leads_to_the_timeline(self) -> None:
        run = self.show("why", "general_swarm", "--seed=3", "--mistake=skips_crc", "--runs=8",
                        "--jobs=1")
        browser = self.browser
        needed, = (fault for fault in run["why"]["faults"] if fault["needed"])
        self.assertEqual(self.drawn(".needed"), "NEEDED FAULT: " + needed["words"])
        self.assertIn("(corrupted)", self.drawn(".message"))
        self.assertIn(run["violations"][0]["sentence"], self.drawn(".band.wrong"))
        self.assertLessEqual(browser.box("svg")["height"], browser.box("figure")["height"])
        self.assertEqual(browser.box("#lanes")["width"], 0)
        browser.click("#story-diagram .needed text")
        self.assertEqual(browser.texts("#selected p")[0], needed["words"])
        self.assertGreater(browser.box("#lanes")["width"], 0)


class Rest(PageTest):
    def replay(self, *words: str, address: str = "") -> list[Line]:
        run = self.show("replay", *words, "--trace", "--show", "all", "--numbers", address=address)
        return [Line(text) for text in run["trace"]]

    def x_of(self, at_us: float) -> float:
        place, lanes = self.browser.place(), self.browser.box("#lanes")
        share = (at_us - int(place["from"])) / (int(place["to"]) - int(place["from"]))
        return lanes["x"] + share * lanes["width"]

    def y_of(self, name: str) -> float:
        box = self.browser.box(f'[data-lane="{self.browser.texts("[data-lane]").index(name)}"]')
        return box["y"] + box["height"] / 2

    def resize(self, width: int, height: int) -> None:
        self.addCleanup(self.browser.resize, 1400, 900)
        self.browser.resize(width, height)

    def is_in_sight(self, selector: str) -> bool:
        """Whether its middle is in the window without scrolling, and nothing covers it."""
        return bool(self.browser.value(f"""((one) => {{
          const {{x, y, width, height}} = one.getBoundingClientRect();
          return one.contains(document.elementFromPoint(x + width / 2, y + height / 2));
        }})(document.querySelector({json.dumps(selector)}))"""))

    def test_the_address_keeps_the_followed_request(self) -> None:
        self.resize(1280, 800)
        trace = self.replay("slow_ack_500ms", address="#view=timeline")
        browser = self.browser
        browser.drag(self.y_of("client-1"), self.x_of(300_000))
        self.assertTrue(self.is_in_sight("#selected .row"))
        way = browser.texts("#selected .row")
        ack = next(one for one in trace if one.words == "receives from follower-2: ack LSN=1")
        browser.click(f'#selected [data-event="{ack.number}"]')
        self.assertEqual(int(browser.place()["event"]), ack.number)
        browser.open(browser.value("location.href"))
        self.assertEqual(browser.texts("#selected .row"), way)
        self.assertEqual(browser.texts("#selected .is-selected .words"), [ack.words])
        self.assertTrue(self.is_in_sight("#selected .is-selected"))
        self.assertGreater(browser.value("byId('cursor-panel').scrollTop"), 0)
        self.assertTrue(self.is_in_sight("#selected h2:last-of-type"))
        browser.press("/")
        browser.call("Input.insertText", text="starts with an empty log")
        browser.press("Enter")
        self.assertEqual(browser.value("byId('cursor-panel').scrollTop"), 0)

    def test_the_keyboard_copies_the_command_of_the_index_and_of_a_failure(self) -> None:
        self.json_of("sweep", "five_records", "--mistake=ok_before_quorum", "--seeds=1",
                     "--jobs=1", "--pages=keys")
        browser = self.browser
        pages = sorted((self.folder / "keys").glob("*.html"))
        self.assertEqual(len(pages), 2)
        for page in pages:
            self.open(str(page))
            for _ in range(20):
                browser.press("Tab")
                if browser.value("document.activeElement.textContent") == "Copy":
                    break
            browser.press("Enter")
            command = browser.texts("footer code, article code")[0]
            self.assertRegex(command, "quorate replay .*ok_before_quorum")
            self.assertEqual(browser.texts(":focus"), ["Copied"])
            self.assertEqual(browser.pasted(), command)

    @unittest.skipUnless(os.uname().machine == "x86_64", "programs run only there")
    def test_a_request_to_a_program_is_followed_to_its_node_and_back(self) -> None:
        (self.folder / "late.json").write_text(json.dumps({
            "nodes": 1, "files": {"node": LATE}, "run": "./node", "warm_up_ms": 200,
            "client": {"write": "PUT http://{address}:7000/{key} {value}",
                       "read": "GET http://{address}:7000/{key}"}}))
        (self.folder / "miss.json").write_text(json.dumps(
            {"workload": {"clients": 1, "writes": 3, "reads_percent": 50, "think_ms": 50}}))
        self.show("replay", "miss.json", "--system", "late.json", address="#view=timeline")
        browser = self.browser
        way = "\n".join(browser.texts("#selected .row"))
        self.assertRegex(way, "(?s)sends to node-1: GET /k.*from client-1: GET /k.*answers 404.*"
                              "sends to client-1: 404 No.*receives from node-1: 404 No.*gets no")
        self.assertNotIn("Server: late", way)
        causes = []
        while not browser.texts("#selected .caption"):
            self.assertLess(len(causes), 10)
            browser.press("c")
            causes.append(browser.texts("#selected p")[0])
        self.assertRegex("\n".join(causes), "^receives from node-1: 404 No\nsends to client-1: 404 "
                                            "No\n.*from client-1: .*\nsends to node-1: .*\nasks ")
        self.assertIn("No earlier event", browser.texts("#selected .caption")[0])

        self.resize(390, 844)
        browser.press("v")
        browser.click('[data-view="logs"]')
        *earlier, last = (words.endswith("wrong answer") for words in browser.texts("#logs .note"))
        self.assertEqual((set(earlier), last), ({False}, True))
        self.assertRegex(browser.texts("#logs .violation")[0], "WRONG ANSWER at client-1: GET k")
        self.assertTrue(self.is_in_sight(".with-wrong-reply"))

    def test_a_phone_has_the_story_as_rows_and_diagrams_that_are_legible(self) -> None:
        self.resize(390, 844)
        browser = self.browser
        for run in (["book_jupiter_adopts_b1"],
                    ["deposed_leader_that_reads", "--mistake=reads_unconfirmed"]):
            self.show("replay", *run)
            self.assertEqual(browser.value("byId('verdict').getClientRects().length"), 1)
            self.assertTrue(self.is_in_sight("#story-rows .fault"))
            self.assertGreaterEqual(browser.box("#story-diagram .heads text")["height"], 9)
            self.assertLessEqual(browser.value("document.documentElement.scrollWidth"), 390)
        browser.click('[data-view="steps"]')
        self.assertGreater(browser.value("byId('steps-diagram').scrollTop"), 0)
        self.assertTrue(self.is_in_sight("#steps-diagram .heads"))

    def test_a_narrow_window_has_all_lanes_and_the_start_leads_to_the_start(self) -> None:
        self.resize(1024, 768)
        self.show("why", "deposed_leader_that_reads", "--mistake=reads_unconfirmed",
                  "--runs=8", "--jobs=1")
        browser = self.browser
        self.assertLessEqual(browser.box("svg")["width"], browser.box("figure")["width"])
        self.assertEqual(browser.texts("#why .time")[0], "the start")
        browser.click("#why .row")
        self.assertEqual(browser.place()["event"], "1")

    def test_a_search_finds_labels_and_goes_on_at_the_other_end(self) -> None:
        self.show("replay", "book_jupiter_adopts_b1", address="#cursor=900000&find=B%3DB1")
        browser = self.browser
        self.assertEqual(browser.texts("#rows .who"), ["Neptune", "Neptune", "Saturn"])
        self.assertEqual(browser.texts("#rows .words")[2], "sends to Jupiter: LSN=2 [B=B1]")
        browser.press("/")
        browser.press("Enter")
        self.assertEqual(browser.texts("#rows .is-selected .words"),
                         ["sends to Saturn: LSN=2 [B=B1]"])

    def test_after_a_search_the_keys_work_again(self) -> None:
        run = self.show("replay", *STALE_READ, address="#view=timeline")
        browser = self.browser
        self.assertIn("violation", browser.value("byId('keys').innerText"))
        browser.press("/")
        browser.call("Input.insertText", text="asks to set")
        found = []
        for _ in range(2):
            browser.press("Enter")
            found += browser.texts("#selected p")[:1]
        self.assertEqual(found, ["asks to set x to 1", "asks to set x to 2"])
        browser.press("v")
        self.assertEqual(int(browser.place()["event"]), run["violations"][0]["event"])
        self.assertEqual(browser.place()["find"], "asks to set")
        browser.press("/")
        browser.call("Input.insertText", text="elected")
        self.assertEqual(browser.place()["find"], "elected")

    def test_a_run_that_passes_offers_no_key_for_the_violation(self) -> None:
        self.show("replay", "five_records", address="#view=timeline")
        self.assertRegex(self.browser.value("byId('keys').innerText"), "cause *$")

    def test_the_window_has_the_whole_request_that_is_wrong_or_clicked(self) -> None:
        trace = self.replay(*STALE_READ, address="#view=timeline")
        browser = self.browser
        answer = next(one for one in trace if one.words.endswith("x is 1"))
        asked = [one for one in trace[:answer.number] if one.words == "asks for x"][-1]

        def check_window() -> None:
            place = browser.place()
            self.assertLess(int(place["from"]), asked.at_us)
            self.assertGreater(int(place["to"]), answer.at_us)
            self.assertLess(int(place["to"]) - int(place["from"]), 2 * (answer.at_us - asked.at_us))

        check_window()
        narrow = f"from={answer.at_us - 9000}&to={answer.at_us - 1000}"
        self.open("page.html", "#" + narrow)
        browser.drag(self.y_of(asked.who), self.x_of(answer.at_us - 5000))
        check_window()
        self.open("page.html", "#view=story&" + narrow)
        browser.click("#story-diagram .note.wrong text")
        check_window()

    def test_a_lesson_does_not_deny_the_mistake_of_its_run(self) -> None:
        for mistake in ([], ["--mistake=reads_unconfirmed"]):
            self.show("replay", "book_jupiter_adopts_b1", *mistake,
                      address="#find=is+still+the+leader")
            self.browser.click("#rows .row")
            lesson, = self.browser.texts(".lesson")
            self.assertIn("checks with a majority", lesson)
            self.assertEqual(lesson.startswith("In a correct store"), bool(mistake))
            self.assertEqual("answers reads without confirming" in lesson, bool(mistake))

    def test_the_diagram_of_a_page_follows_the_theme_and_a_picture_stays_light(self) -> None:
        self.json_of("replay", "five_records", "--page=page.html", "--picture=five.svg")
        browser = self.browser
        self.addCleanup(browser.call, "Emulation.setEmulatedMedia", features=[])
        fills = []
        for theme in ("light", "dark"):
            browser.call("Emulation.setEmulatedMedia",
                         features=[{"name": "prefers-color-scheme", "value": theme}])
            for file in ("page.html", "five.svg"):
                self.open(file)
                fills.append(browser.value("getComputedStyle(document.querySelector('.box')).fill"))
        self.assertEqual([fill == fills[0] for fill in fills], [True, True, False, True])

    def test_a_phone_says_which_faults_are_needed(self) -> None:
        self.resize(390, 844)
        run = self.show("why", *STALE_READ, "--runs=8", "--jobs=1")
        needed = [fault["words"] for fault in run["why"]["faults"] if fault["needed"]]
        self.assertGreater(len(needed), 0)
        for words in needed:
            self.assertIn("NEEDED FAULT: " + words, self.browser.texts("#story-rows .words"))

    @unittest.skipUnless(os.uname().machine == "x86_64", "programs run only there")
    def test_a_stale_read_of_a_program_has_its_lost_datagrams_and_one_account(self) -> None:
        shutil.copy(pathlib.Path(__file__).parents[2] / "sim/program/examples/replicated.py",
                    self.folder)
        (self.folder / "udp.json").write_text(json.dumps({
            "nodes": 3, "run": "python3 ./replicated.py 800{id} {others:800{id}}",
            "server": "127.0.0.1:800{id}", "warm_up_ms": 1000, "without": "crash",
            "client": {"write": "PUT http://{server}/{key} {value}",
                       "read": "GET http://{server}/{key}"}}))
        sweep = self.json_of("sweep", "udp.json", "--seeds=5", "--jobs=1", "--pages=udp")
        self.open("udp/index.html")
        browser = self.browser
        self.assertNotIn("linearizable", browser.texts("dd"))
        self.assertNotIn("`", browser.texts("header")[0] + "".join(browser.texts("section")))
        self.assertIn("without", browser.texts("dd code"))
        seed = re.findall(r"--seed (\d+)", browser.texts("article code")[0])[-1]
        self.assertEqual(re.findall(r"seed (\d+)", browser.texts("article .aside")[0])[-1], seed)
        ran = [one for one in sweep["scenarios"] if one["runs"] > 0]
        self.assertLess(len(ran), len(sweep["scenarios"]))
        self.assertIn(f"of {len(ran)} scenario", browser.texts("header p")[0])
        self.assertEqual(len(browser.texts("section > table td:first-child")), len(ran))
        self.assertEqual(len(browser.texts("details tr")), len(sweep["scenarios"]) - len(ran))

        browser.open(browser.value("document.links[0].href"))
        self.assertNotIn("times)", self.drawn(".note"))
        self.assertRegex(self.drawn(".message"), r'"c\d\.\d+"\] \(lost\)')
        browser.click("#story-diagram .note.evidence text")
        self.assertRegex("\n".join(browser.texts("#selected .loss")), r"never gets .*c\d\.\d")

    def test_the_lesson_opens_on_one_write_and_has_the_others_under_more_steps(self) -> None:
        self.show("replay", "five_records", "--picture", "five.svg")
        browser = self.browser
        self.assertEqual(self.drawn(".heads"), "client-1 leader follower-1 follower-2")
        arrows = []
        for n, value in enumerate(("one", "two", "three", "four", "five"), 1):
            arrows += [f"SET record-{n} {value}", *[f"LSN={n} [record-{n}={value}]"] * 2,
                       *[f"ack LSN={n}"] * 2, "OK"]
        self.assertCountEqual(browser.texts("#story-diagram .message text"), arrows[:6])
        self.assertIn("SET record-5 five returns OK", self.drawn(".note"))
        self.assertCountEqual(browser.texts("#steps-diagram .message text"), arrows)
        self.assertEqual(len(browser.texts("#steps-diagram .pause")), 4)
        self.open("five.svg")
        self.assertCountEqual(browser.texts(".message text"), arrows[:6])

    def test_a_long_run_has_more_steps_and_back_returns_to_its_story(self) -> None:
        self.show("why", "deposed_leader_that_reads", "--mistake=reads_unconfirmed",
                  "--runs=8", "--jobs=1")
        browser = self.browser
        self.assertIn("WRONG ANSWER", self.drawn(".note.wrong"))
        browser.click('[data-view="steps"]')
        self.assertEqual(browser.place()["view"], "steps")
        self.assertEqual(browser.value(MISPLACED_LABELS), [])
        self.assertGreater(len(browser.texts("#steps-diagram .message")),
                           len(browser.texts("#story-diagram .message")))
        browser.value("new Promise((go) => { onhashchange = () => go(); history.back(); })")
        self.assertEqual(browser.place()["view"], "story")

    def test_a_fault_shades_its_lane_in_the_story_and_in_the_timeline(self) -> None:
        self.show("replay", "deposed_leader_that_reads", "--mistake=reads_unconfirmed")
        browser = self.browser
        self.assertEqual(self.drawn(".note.evidence"), "SET x 1 returns OK SET x 2 returns OK")
        self.assertEqual(self.drawn(".note.wrong"), "WRONG ANSWER: GET x returns 1")
        shade, head = browser.box(".affected"), browser.box(".heads .node")
        self.assertTrue(shade["left"] < head["x"] + head["width"] / 2 < shade["right"])
        self.open("page.html", "#from=0&to=500000&hide=messages.notes.disks")

        def is_amber(name: str, at_us: int) -> bool:
            lanes = browser.box("#lanes")
            x, y = self.x_of(at_us) - lanes["x"], self.y_of(name) + 22 - lanes["y"]
            red, _, blue, _ = browser.value(
                f"[...byId('lanes').getContext('2d').getImageData({x}, {y}, 1, 1).data]")
            return bool(red > 2 * blue)

        self.assertTrue(is_amber("node-1", 270_000))
        self.assertFalse(is_amber("node-1", 170_000))
        self.assertFalse(is_amber("node-3", 270_000))

    def test_no_labels_overlap_in_random_runs(self) -> None:
        for swarm in ("general_swarm", "elected_swarm", "large_values_swarm"):
            with self.subTest(swarm):
                self.show("replay", swarm)
                self.assertGreater(len(self.browser.texts(".message")), 10)
        self.browser.value("document.querySelector('svg').style.fontSize = '18px'")
        self.assertNotEqual(self.browser.value(MISPLACED_LABELS), [], "the check notices nothing")

    def test_the_timeline_opens_at_the_violation_with_its_story(self) -> None:
        run = self.show("why", "crc_failure_reship", "--mistake=counts_crc_failure", "--runs=8")
        violation, browser = run["violations"][0], self.browser
        browser.click('[data-view="timeline"]')
        self.assertEqual(browser.texts("#sentence"), [violation["sentence"]])
        self.assertEqual(int(browser.place()["event"]), violation["event"])
        story = browser.texts("#story .words")
        self.assertEqual(len(story), len(violation["last_lines"]))
        for words, line in zip(story, violation["last_lines"]):
            self.assertIn(words, line)
        told = [one for one in run["why"]["chances"] if one["rises"] or one["at_us"] < 0]
        self.assertEqual(browser.texts("#why .chance"),
                         [f"{int(100 * one['failed'] / 8 + 0.5)} %" for one in told])
        standings = browser.texts("#standings dd")
        for shown, standing in zip(standings, violation["standings"], strict=True):
            self.assertTrue(shown.endswith(standing.split(": ")[1]), shown)
        browser.click("#story .fault")
        self.assertEqual(int(browser.place()["event"]), run["why"]["faults"][0]["event"])
        browser.resize(400, 800)
        self.assertEqual(browser.value("document.documentElement.scrollWidth <= innerWidth"), True)
        browser.resize(1400, 900)

    def test_it_names_the_kind_of_the_faults_that_can_replace_each_other(self) -> None:
        faults = [{"fault": "corrupt", "at_ms": at_ms, "node": "leader", "peer": "follower-1"}
                  for at_ms in (50, 200)]
        (self.folder / "two.json").write_text(json.dumps(
            {"about": "x", "workload": {"writes": 40, "think_us": 10000}, "faults": faults}))
        why = self.show("why", "two.json", "--mistake=counts_crc_failure", "--runs=8")["why"]
        self.assertEqual(why["groups"][0]["kinds"], ["corrupt"])
        self.assertEqual(self.browser.texts("#why .who"), ["replaceable"])
        self.assertIn(why["groups"][0]["words"], self.browser.texts("#why .caption"))

    def test_a_message_leads_to_its_sending_and_a_write_is_followed(self) -> None:
        trace = self.replay("five_records", address="#from=9900&to=12000")
        browser = self.browser
        sent = next(one for one in trace if one.words == "sends to follower-1: LSN=1")
        came = next(one for one in trace if one.words == "receives from leader: LSN=1"
                    and one.who == "follower-1")
        browser.drag((self.y_of("leader") + self.y_of("follower-1")) / 2,
                     self.x_of((sent.at_us + came.at_us) / 2))
        self.assertEqual(int(browser.place()["event"]), sent.number)

        asked = next(one for one in trace if one.words.startswith("asks to set record-1"))
        answer = next(one for one in trace if one.words.startswith("gets OK"))
        browser.drag(self.y_of("client-1"), self.x_of((asked.at_us + answer.at_us) / 2))
        way = "\n".join(browser.texts("#selected .row"))
        self.assertRegex(way, "(?s)asks to set.*appended LSN=1.*shipped.*has synced.*ack LSN=1.*"
                              "quorum reached.*gets OK")
        self.assertIn(f"+{(came.at_us - asked.at_us) / 1000:.3f}follower-1receives from leader",
                      way)
        self.assertIn(f"+{(answer.at_us - asked.at_us) / 1000:.3f}client-1gets OK", way)
        self.assertNotIn("LSN=2", way)
        quorum = next(one for one in trace if one.words.startswith("quorum reached for LSN=1"))
        browser.click(f'#selected [data-event="{quorum.number}"]')
        self.assertIn("committed", browser.texts(".lesson")[0])

    def test_the_cursor_is_dragged_and_stepped_and_kept_in_the_address(self) -> None:
        trace = self.replay("five_records", address="#from=0&to=60000")
        browser = self.browser
        ruler = browser.box("#ruler")
        browser.drag(ruler["y"] + 10, self.x_of(5000), self.x_of(20000), self.x_of(35000))
        cursor = int(browser.place()["cursor"])
        self.assertAlmostEqual(cursor, 35000, delta=100)
        state = [one for one in trace if one.who == "follower-2" and one.at_us <= cursor
                 and "in generation" in one.words][-1]
        self.assertEqual(browser.texts("#standings dd")[2], state.words)
        browser.press("ArrowRight")
        following = next(one for one in trace
                         if one.at_us > cursor and "heartbeat" not in one.words)
        self.assertEqual(int(browser.place()["event"]), following.number)

        browser.press("+")
        before = int(browser.place()["from"])
        browser.drag(self.y_of("leader") + 20, self.x_of(25000), self.x_of(28000))
        self.assertAlmostEqual(int(browser.place()["from"]), before - 3000, delta=100)
        for _ in range(16):
            browser.press("+")
        place = browser.place()
        self.assertLessEqual(int(place["to"]) - int(place["from"]), 5)
        browser.open(browser.value("location.href"))
        self.assertEqual(browser.place()["event"], place["event"])
        self.assertEqual(browser.texts("#selected p")[0], following.words)

    def test_filters_and_search_narrow_the_list(self) -> None:
        trace = self.replay("slow_ack_500ms", address="#view=timeline")
        browser = self.browser

        def listed() -> int:
            return int(browser.texts("#count")[0].split()[0].replace(",", ""))

        self.assertLess(listed(), len(trace))
        browser.click('[value="folded"]')
        self.assertEqual(listed(), len(trace))
        browser.click('[data-lane="1"]')
        self.assertEqual(listed(), sum(one.who != "follower-1" for one in trace))
        browser.press("/")
        browser.call("Input.insertText", text="Quorum reached")
        self.assertEqual(browser.texts("#rows .words"),
                         [one.words for one in trace if "quorum reached" in one.words])

    def test_users_text_stays_text(self) -> None:
        key = "<script>alert(1)</script>"
        (self.folder / "hostile.json").write_text(json.dumps({
            "about": HOSTILE,
            "workload": {"operations": [{"op": "set", "key": key, "value": "<img src=x>"}]}}))
        self.replay("hostile.json", address="#find=asks+to+set")
        self.assertEqual(self.browser.texts("#sentence"), [HOSTILE])
        self.assertEqual(self.browser.texts("#rows .words"), [f"asks to set {key} to <img src=x>"])
        self.assertEqual(self.browser.value("document.title"), "passed: hostile.json, seed 1")
        self.assertIn(key, self.drawn(".message"))
        self.assertEqual(self.browser.texts("img, svg script"), [])
        (self.folder / "code.json").write_text(json.dumps({"about": "Has `<img src=x>` and a `."}))
        self.replay("code.json")
        self.assertEqual(self.browser.texts("#sentence code"), ["<img src=x>"])
        self.assertEqual(self.browser.texts("#sentence"), ["Has <img src=x> and a `."])

    @unittest.skipUnless(os.uname().machine == "x86_64", "programs run only there")
    def test_a_cycle_is_drawn_and_leads_to_its_transactions(self) -> None:
        (self.folder / "lists.json").write_text(json.dumps({
            "nodes": 1, "files": {"lists": STALE_LISTS}, "run": "./lists", "warm_up_ms": 100,
            "client": RELAY, "max_clients": 1, "workload": "transactions",
            "promises": "strict_serializable"}))
        run = self.show("replay", "contention", "--system", "lists.json")
        cycle, browser = run["violations"][0]["cycle"], self.browser
        for selector, key in (("strong", "name"), (".words", "words"), (".edge", "edge"),
                              (".reason", "reason")):
            self.assertEqual(browser.texts(f"#cycle {selector}"), [step[key] for step in cycle])
        for nth, step in enumerate(cycle, 1):
            browser.click(f"#cycle li:nth-child({nth}) .transaction")
            self.assertEqual(browser.texts("#cycle .is-selected strong"), [step["name"]])
            asked = re.sub(r" = [^;]*|;", "", step["words"])
            self.assertIn(asked, "\n".join(browser.texts("#selected .words")))

    @unittest.skipUnless(os.uname().machine == "x86_64", "programs run only there")
    def test_a_stall_of_programs_shows_only_facts_and_has_their_logs(self) -> None:
        (self.folder / "chatty.json").write_text(json.dumps({
            "nodes": 2, "files": {"node": CHATTY}, "run": "./node {id}", "leader": "elected",
            "actions": {"look": "/bin/true"}, "recover_within_ms": 1000,
            "promises": ["keeps_writes"],
            "client": {"write": "PUT http://{address}:7000/{key} {value}",
                       "read": "GET http://{address}:7000/{key}"}}))
        kill = {"fault": "crash", "at_ms": 300, "kills": True}
        (self.folder / "kill.json").write_text(json.dumps({
            "workload": {"writes": 6, "think_ms": 100},
            "faults": [{**kill, "node": "node-1", "restart_after_ms": 10},
                       {**kill, "node": "node-2", "restart_after_ms": 200},
                       {"fault": "action", "name": "look", "at_ms": 700, "node": "node-1"}]}))
        run = self.show("replay", "kill.json", "--system", "chatty.json")
        browser = self.browser
        self.assertIn("200 OK: 5 bytes", browser.texts(".message text"))
        self.assertEqual(len(browser.texts("#story-diagram .down")), 3)  # one is the legend's
        self.assertEqual(browser.texts("#story-diagram .affected"), [])
        browser.click('[data-view="timeline"]')
        self.assertEqual(int(browser.place()["cursor"]), run["violations"][0]["at_us"])
        self.assertLessEqual(int(browser.place()["from"]), 700_000)
        error = "node| ERROR: <img src=x> is locked"
        self.assertEqual(browser.texts("#standings dd"), [error] * 2)

        browser.click('[data-view="logs"]')
        self.assertEqual(browser.texts("#log-names th"), ["ms", "node-1", "node-2"])
        self.assertEqual(browser.texts("#logs .alarming"), [error] * 2)
        self.assertEqual(browser.texts("#logs .alarming + .is-down"), [""])
        self.assertEqual(browser.texts("#logs .fault:last-child"),
                         ["node-2 is killed, back in 200 ms"])
        self.assertNotIn("node| line 0 of 2", browser.texts("#logs .note"))
        browser.click("#earlier")
        browser.click("#earlier")
        self.assertIn("node| line 0 of 2", browser.texts("#logs .note:last-child"))
        browser.press("/")
        browser.call("Input.insertText", text="nowhere")
        browser.press("Enter")
        self.assertIn('No printed line contains "nowhere"',
                      browser.value("document.body.innerText"))
        browser.press("/")
        browser.call("Input.insertText", text="line 77 ")
        self.assertNotIn("No printed line", browser.value("document.body.innerText"))
        self.assertCountEqual(browser.texts("#logs .note"),
                              ["node| line 77 of 1", "node| line 77 of 2"])
        browser.click("#log-rows button")
        self.assertIn("line 77", browser.texts("#selected p")[0])

        self.open("page.html", "#cursor=250000")  # node-2 has replaced node-1
        self.assertEqual([words.startswith("leads") for words in browser.texts("#standings dd")],
                         [False, True])
        self.json_of("sweep", "kill.json", "--system", "chatty.json", "--seeds=1", "--jobs=1",
                     "--pages=chatty")
        self.open("chatty/index.html")
        self.assertEqual(browser.texts("h1"), ["chatty.json"])

    def test_an_index_has_the_warnings_and_keeps_text_as_text(self) -> None:
        (self.folder / "<img src=x>.json").write_text(json.dumps({
            "about": HOSTILE, "faults": [{"fault": "corrupt", "at_ms": 1, "node": "follower-1"}]}))
        self.json_of("sweep", "<img src=x>.json", "--seeds=2", "--jobs=1", "--pages=sound")
        self.open("sound/index.html")
        self.assertEqual(self.browser.texts("header strong"), ["passed"])
        self.assertEqual(self.browser.texts(".doubtful .rate"), ["no_effect"])
        self.assertEqual(self.browser.texts("td"), ["<img src=x>.json", "2", "0", HOSTILE])
        self.assertEqual(self.browser.texts("img, table script"), [])
        self.resize(390, 844)
        self.assertEqual(self.browser.value(
            "((name) => (name.selectNodeContents(document.querySelector('td')),"
            "name.getClientRects().length))(new Range())"), 1)

    def test_an_index_says_a_cause_once_and_a_known_failure_is_not_red(self) -> None:
        sweep = ("sweep", "deposed_leader_that_reads", "raft_figure_8", "--seeds=1", "--jobs=1",
                 "--mistake=reads_unconfirmed", "--failures=kept", "--pages=stale")
        self.json_of(*sweep)
        self.open("stale/index.html")
        self.assertEqual(self.browser.texts("h1"), ["the built-in store"])
        self.assertEqual(self.browser.texts("body")[0].count("a stale read"), 1)
        self.assertEqual(len(self.browser.texts("tr.failed")), 1)
        kept, = (self.folder / "kept").glob("*.json")
        kept.write_text(json.dumps({**json.loads(kept.read_text()), "known": True}))
        self.json_of(*sweep)
        self.open("stale/index.html")
        self.assertIn("1 known", self.browser.texts("td.count"))
        self.assertEqual(self.browser.texts(".failed"), [])

    def test_the_index_of_merged_shards_leads_to_the_pages_that_are_there(self) -> None:
        for shard in ("1/2", "2/2"):
            self.json_of("sweep", "five_records", "--mistake=ok_before_quorum", "--seeds=4",
                         "--jobs=1", "--shard", shard, "--results=results", "--pages=written")
        (self.folder / "written").rename(self.folder / "collected")
        for pages, links in (("empty", 0), ("collected", 1)):
            self.json_of("merge", "results", "--pages", pages)
            self.open(pages + "/index.html")
            self.assertEqual(self.browser.texts(".failed .rate"), ["4 of 4 runs"])
            self.assertEqual(len(self.browser.texts("a")), links)
        self.browser.open(self.browser.value("document.links[0].href"))
        self.assertIn("always_ok_is_on_quorum", self.drawn(".band.wrong"))

    @unittest.skipUnless(os.uname().machine == "x86_64", "programs run only there")
    def test_a_failed_test_shows_its_output(self) -> None:
        self.json_of("test", "--seeds=1", "--jobs=1", "--pages=tests", "--",
                     "sh", "-c", "echo '<b>2 of 3</b>'; false")
        self.open("tests/index.html")
        self.browser.open(self.browser.value("document.links[0].href"))
        self.assertIn("<b>2 of 3</b>", self.drawn(".note"))

    def test_a_history_has_the_same_page(self) -> None:
        events = [(0, "invoke", "write", 1), (0, "ok", "write", 1),
                  (1, "invoke", "read", None), (1, "ok", "read", None)]
        (self.folder / "stale.jsonl").write_text("".join(
            json.dumps(dict(zip(("process", "type", "f", "value"), event))) + "\n"
            for event in events))
        result = self.show("check", "stale.jsonl")
        self.assertEqual(self.browser.texts("#sentence"), [result["contradictions"][0]["sentence"]])
        self.assertEqual(self.browser.texts("[data-lane]"), ["process 0", "process 1"])
        self.assertEqual(self.drawn(".wrong"), "WRONG ANSWER: read: gets null (line 4)")
        self.browser.click('[data-view="timeline"]')
        self.assertEqual(self.browser.texts("#selected p"), ["read: gets null (line 4)"])


if __name__ == "__main__":
    if shutil.which("chromium") is None:
        print("all tests of pages (skipped: chromium is not installed)")
        sys.exit(SKIPPED)
    PageTest.quorate = os.path.abspath(sys.argv.pop(1))
    unittest.main()
