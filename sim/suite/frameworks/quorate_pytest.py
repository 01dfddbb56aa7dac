"""quorate's plugin for pytest: it runs the chosen test, and tells how each test has ended."""
import importlib
import os
import sys
from typing import Any, Dict, Generator, Set, Tuple

import pytest
import quorate_exchange as exchange


def leave(variable: str, separator: str) -> None:
    """So that tests see the user's variables, and a pytest that they start has no plugin."""
    _, has_rest, rest = os.environ.pop(variable).partition(separator)
    if has_rest:
        os.environ[variable] = rest


def reason_of(report: Any) -> str:
    if hasattr(report, "wasxfail"):
        return str(report.wasxfail)
    text = str(report.longrepr[-1] if isinstance(report.longrepr, (tuple, list)) else "")
    return text.replace("Skipped: ", "", 1)


class Plugin:
    def __init__(self, config: Any) -> None:
        self.config = config
        self.chosen_name = ""  # as in the list, whatever its name is in this process
        self.skipped_files: Dict[str, str] = {}  # each counts as a test; with the reason
        self.ends: Dict[str, Tuple[str, str]] = {}  # the event and the reason, by pytest's id
        self.given_up: Set[str] = set()  # by pytest.xfail(), which is a skip

    def name_of(self, node_id: str) -> str:
        return self.chosen_name or str(self.config.cwd_relative_nodeid(node_id))

    def narrow(self, session: Any) -> None:
        items = getattr(session, "items", [])  # with xdist only its workers have them
        names = [self.name_of(item.nodeid) for item in items] + list(self.skipped_files)
        number = exchange.choose(names)
        if number is not None:
            session.items[:] = session.items[number:number + 1]
            self.chosen_name = exchange.choice()[1]
        for name, reason in self.skipped_files.items():
            if self.chosen_name in ("", name):
                exchange.tell("skipped", name, reason)

    @pytest.hookimpl(hookwrapper=True, tryfirst=True)  # type: ignore[misc]
    def pytest_runtestloop(self, session: Any) -> Generator[None, None, None]:
        goes_on = not session.testsfailed or self.config.option.continue_on_collection_errors
        if goes_on:
            self.narrow(session)
        if self.chosen_name:  # the whole command answers for these
            session.testsfailed = 0
        yield
        if goes_on:
            exchange.finish()

    def pytest_collectreport(self, report: Any) -> None:
        if report.skipped:
            self.skipped_files[self.name_of(report.nodeid)] = reason_of(report)

    def pytest_runtest_logstart(self, nodeid: str) -> None:
        exchange.tell("running", self.name_of(nodeid))

    @pytest.hookimpl(tryfirst=True)  # type: ignore[misc]
    def pytest_runtest_makereport(self, item: Any, call: Any) -> None:
        if call.excinfo is not None and call.excinfo.errisinstance(pytest.xfail.Exception):
            self.given_up.add(item.nodeid)

    def pytest_runtest_logreport(self, report: Any) -> None:
        """For the set-up, the call and the tear-down. A test that fails as expected has run."""
        is_expected = hasattr(report, "wasxfail") and report.nodeid not in self.given_up
        if report.failed:
            self.ends[report.nodeid] = ("failed", "")
        elif report.skipped and not (is_expected and report.when == "call"):
            self.ends.setdefault(report.nodeid, ("skipped", reason_of(report)))
        elif report.when == "call" and report.outcome != "rerun":
            if self.ends.get(report.nodeid) != ("failed", ""):  # subtests have reports, too
                self.ends[report.nodeid] = ("passed", "")

    def pytest_runtest_logfinish(self, nodeid: str) -> None:
        event, reason = self.ends.get(nodeid, ("skipped", "pytest has not called it"))
        exchange.tell(event, self.name_of(nodeid), reason)


class CoverageOnRequest:
    """Replaces the fixture of pytest-cov, which would be None while that plugin is off."""

    def __init__(self, options: Any) -> None:
        sources = [source for source in options.cov_source if source is not True]
        self.settings = {"source": sources or None, "branch": options.cov_branch,
                         "config_file": options.cov_config, "data_file": None}

    @pytest.fixture
    def cov(self, request: Any) -> Generator[Any, None, None]:
        coverage = importlib.import_module("coverage").Coverage(**self.settings)
        if "no_cover" not in [*request.fixturenames, *request.keywords]:
            coverage.start()
        yield coverage
        coverage.stop()


@pytest.hookimpl(hookwrapper=True, tryfirst=True)  # type: ignore[misc]
def pytest_load_initial_conftests(early_config: Any) -> Generator[None, None, None]:
    """One test can't reach the coverage of all, whose report may take longer than the test."""
    options = early_config.known_args_namespace
    if exchange.choice() != "all" and getattr(options, "cov_source", None):
        early_config.pluginmanager.register(CoverageOnRequest(options))
        options.cov_source = []  # so pytest-cov does not start
    yield


@pytest.hookimpl(hookwrapper=True, tryfirst=True)  # type: ignore[misc]
def pytest_cmdline_main(config: Any) -> Generator[None, None, None]:
    if exchange.choice() != "all" and hasattr(config.option, "numprocesses"):
        # One test needs no workers of xdist.
        config.option.numprocesses, config.option.dist, config.option.tx = None, "no", []
    config.pluginmanager.register(Plugin(config))
    yield


leave("PYTHONPATH", ":")
leave("PYTEST_PLUGINS", ",")
sys.path.remove(exchange.FOLDER)
