"""A user of a database: writes one numbered entry after another, and notes each one that was acknowledged: time, number, host."""

import os
import signal
import sys
import time

WRITE_WITHIN_SECONDS = 3
PAUSE_SECONDS = float(os.environ.get("LAB_PAUSE", 0.1))
RETRY_SECONDS = float(os.environ.get("LAB_PAUSE", 0.5))


def write_all_the_time(connect, within=WRITE_WITHIN_SECONDS):
    """`connect(host)` yields a function that writes a number and returns once the database has acknowledged it."""
    hosts, notes = sys.argv[1].split(","), sys.argv[2]
    signal.signal(signal.SIGALRM, too_late)
    with open(notes, "a", buffering=1) as acknowledged:
        while True:
            for host in hosts:
                try:
                    write_until_it_fails(host, connect, acknowledged, within)
                except Exception as error:
                    print(f"{host}: {error!r}", flush=True)
                finally:
                    signal.alarm(0)
                time.sleep(RETRY_SECONDS)


def write_until_it_fails(host, connect, acknowledged, within):
    signal.alarm(within)
    write = connect(host)
    while True:
        # Never the same number again: a write without an answer may have been done.
        number = time.time_ns()
        signal.alarm(within)
        write(number)
        signal.alarm(0)
        acknowledged.write(f"{time.time():.3f} {number} {host}\n")
        time.sleep(PAUSE_SECONDS)


def too_late(*_):
    raise TimeoutError("no answer")
