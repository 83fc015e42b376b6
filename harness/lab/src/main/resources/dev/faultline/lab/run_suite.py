"""Runs each test of a suite in a process of its own: run_suite.py SUITE PATTERN FIRST [GO_TEST_BINARY GO_SOURCES]

It runs the tests whose names match PATTERN, from the one with index FIRST. SuiteResults.java parses the output.
"""
import importlib
import os
import re
import select
import signal
import subprocess
import sys
import tempfile
import unittest

TIMEOUT_SECONDS = 40

# Tests that change the host or name outside hosts, unusual socket families, stress tests, and one repeated class.
EXCLUDED = re.compile(
    r"settime|sethostname|test_sync$|bad_address|getnameinfo|test_idna|[hH]ost_?[rR]es|HostnameRes|Getaddrinfo"
    r"|VSOCK|CAN|ISOTP|J1939|RDS|TIPC|Bluetooth|QIPCRTR|KernelCrypto|UDPLITE|SCTP"
    r"|[sS]tress|[lL]arge|test_no_leaking$|above_fd|ProcessTestCaseNoPoll")

# Most other tests of Go's net package use DNS or outside addresses.
GO_LOOPBACK_TESTS = re.compile(
    r"Test(Accept|Read|Write|Close|Unix|Pipe|Sendfile|RawConn|File|ZeroByte|Buffers|ConnAndListener|ConnClose"
    r"|Splice|ListenerClose|PacketConnClose|UDPZero|(TCP|UDP)(Conn|Listener)SpecificMethods)")


def python_tests(module):
    from test import support
    support.use_resources = []
    support.verbose = 0

    def flatten(suite):
        for each in suite:
            yield from flatten(each) if isinstance(each, unittest.TestSuite) else [each]

    def run(case):
        result = unittest.TestSuite([case]).run(unittest.TestResult())
        problems = result.errors + result.failures
        if problems:
            return "FAIL", problems[0][1]
        return ("SKIP", result.skipped[0][1]) if result.skipped else ("PASS", "")

    cases = unittest.defaultTestLoader.loadTestsFromModule(importlib.import_module("test." + module))
    return [(case.id(), lambda case=case: run(case)) for case in flatten(cases)]


def go_tests(package, binary, sources):
    def execute(*arguments):
        return subprocess.run([binary, *arguments], cwd=sources, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              text=True, errors="replace")

    def run(name):
        done = execute("-test.short", "-test.v", f"-test.run=^{name}$")
        outcome = "FAIL" if done.returncode else "SKIP" if f"--- SKIP: {name} " in done.stdout else "PASS"
        return outcome, done.stdout.split("\ngoroutine ")[0]  # The cause of a crash precedes its stacks.

    return [(name, lambda name=name: run(name)) for name in execute("-test.list=^Test").stdout.split()
            if name.startswith("Test") and (package != "net" or GO_LOOPBACK_TESTS.match(name))]


def run_in_child(test):
    reader, writer = os.pipe()
    child = os.fork()
    if child == 0:
        try:
            os.close(reader)
            os.setpgid(0, 0)
            os.chdir(tempfile.mkdtemp(dir="."))
            own_pid = os.getpid()
            outcome, detail = test()
            if os.getpid() == own_pid:  # A failing test can leave a fork behind.
                os.write(writer, f"{outcome} {' '.join(detail.split())[-240:]}".encode(errors="replace"))
        finally:
            os._exit(0)
    os.close(writer)
    has_ended = select.select([reader], [], [], TIMEOUT_SECONDS)[0]
    result = (os.read(reader, 4096).decode() or "FAIL its process died") if has_ended else "TIMEOUT "
    try:
        os.killpg(child, signal.SIGKILL)
    except ProcessLookupError:
        pass
    os.waitpid(child, 0)
    os.close(reader)
    return result


def main(suite, pattern, first, *go_paths):
    tests = go_tests(suite, *go_paths) if go_paths else python_tests(suite)
    selected = {name: test for name, test in tests if re.search(pattern, name) and not EXCLUDED.search(name)}
    for name, test in list(selected.items())[int(first):]:
        print("\nRESULT", name, "ABORTED ", flush=True)  # The next line replaces it.
        print("\nRESULT", name, run_in_child(test), flush=True)


main(*sys.argv[1:])
