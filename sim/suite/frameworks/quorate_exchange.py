"""The files by which quorate and an adapter for a test framework of Python talk.

quorate writes its choice of tests: "all", "none", "wait", "wait and switch", or [number, name]. The
adapter writes the events of adapter_events.h. Tests patch modules, so this binds what it needs when
it is imported.
"""
import gc
import os
import random
import signal
import sys
from json import dumps, loads
from os import close, getpid, write
from os import open as open_file
from typing import Any, List, MutableMapping, Optional
from weakref import WeakKeyDictionary

FOLDER = os.path.dirname(__file__)
EVENTS = os.path.join(FOLDER, "events")
FOR_APPENDING = os.O_WRONLY | os.O_CREAT | os.O_APPEND
OWN_PID = getpid()
# In seconds. On a busy machine a thread may lose Python's lock at any line; in simulated time the
# usual interval hardly ever runs out.
USUAL_SWITCH_INTERVAL, SHORT_SWITCH_INTERVAL = 0.005, 0.000001

MAKE_GENERATOR, STATE_OF_GENERATOR = random.Random.__init__, random.Random.getstate

has_waited = False  # this process is a copy of an image
# The random generators that the system has seeded, with a hash of the state that it gave them.
first_states: MutableMapping[Any, int] = WeakKeyDictionary({random: hash(random.getstate())})


def tell(event: str, test: str = "", reason: str = "") -> None:
    if getpid() != OWN_PID:  # a child of a test may go on to run the framework
        return
    line = dumps({"event": event, "test": test, "reason": reason}, ensure_ascii=False) + "\n"
    descriptor = open_file(EVENTS, FOR_APPENDING, 0o644)
    write(descriptor, line.encode("utf-8", "replace"))
    close(descriptor)


def choice() -> Any:
    with open(os.path.join(FOLDER, "choice"), encoding="utf-8") as file:
        return loads(file.read())


def finish() -> None:
    tell("done")
    if has_waited:
        gc.freeze()  # or the end of each run would walk through all modules, and copy their pages


def watch_generators() -> None:
    def make(generator: Any, x: Any = None) -> None:
        MAKE_GENERATOR(generator, x)
        if x is None and type(generator) is random.Random:
            first_states[generator] = hash(STATE_OF_GENERATOR(generator))

    def state_of(generator: Any) -> Any:
        if type(generator) is random.Random:
            first_states.pop(generator, None)  # a copy must draw the same numbers
        return STATE_OF_GENERATOR(generator)
    setattr(random.Random, "__init__", make)
    setattr(random.Random, "getstate", state_of)


def wait_for_choice() -> None:
    """quorate makes an image of the stopped process, and starts each run from that."""
    global has_waited
    has_waited = True
    setattr(random.Random, "__init__", MAKE_GENERATOR)
    setattr(random.Random, "getstate", STATE_OF_GENERATOR)
    # The tests may have seeded any other.
    unused = [one for one, state in first_states.items() if hash(one.getstate()) == state]
    gc.collect()
    os.kill(OWN_PID, signal.SIGSTOP)
    for generator in unused:
        generator.seed()


def choose(names: List[str]) -> Optional[int]:
    """The number of the one test that is to run; None: all. Call it when all are loaded."""
    if choice() == "none":
        for name in names:
            tell("listed", name)
        tell("done")
        os._exit(0)
    if choice() == "wait and switch" and sys.getswitchinterval() == USUAL_SWITCH_INTERVAL:
        sys.setswitchinterval(SHORT_SWITCH_INTERVAL)
    if choice() in ("wait", "wait and switch"):
        wait_for_choice()
    chosen = choice()
    if chosen == "all":
        return None
    # A name may have a random part, and the order may be that of a set.
    number, name = chosen
    is_elsewhere = names[number:number + 1] != [name] and name in names
    return names.index(name) if is_elsewhere else int(number)


if choice() in ("wait", "wait and switch"):
    watch_generators()
