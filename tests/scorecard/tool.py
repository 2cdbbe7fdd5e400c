"""Runs raft-torture for the scripts in this folder."""
import shutil
import signal
import subprocess
import sys


def run_tool(*arguments: str) -> int:
    """Returns the tool's exit code. After Ctrl-C or SIGTERM, the script exits once the tool has removed its nodes and disks."""
    if not shutil.which("raft-torture"):
        sys.exit("raft-torture is not on PATH.")
    signals: list[int] = []

    def stop(number: int, _: object) -> None:
        signals.append(number)
        if number == signal.SIGTERM:  # The terminal has sent Ctrl-C to the tool too, and a second one would skip its clean-up.
            tool.terminate()

    with subprocess.Popen(["raft-torture", *arguments], stdout=sys.stderr) as tool:
        signal.signal(signal.SIGINT, stop)
        signal.signal(signal.SIGTERM, stop)
    if signals:
        sys.exit(128 + signals[0])
    return tool.returncode
