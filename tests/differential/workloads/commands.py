"""Runs kubectl in scenarios."""
import contextlib
import subprocess
import threading

from workloads.cluster import KUBECTL, PATIENCE, Rejected


def run(c, *arguments, stdin=None):
    """Returns the output of a command that must succeed."""
    result = c.kubectl(*arguments, stdin=stdin)
    if result.returncode:
        raise Rejected(f"kubectl {' '.join(arguments)}: {result.stderr}")
    return result.stdout


def outcome(c, *arguments, stdin=None):
    result = c.kubectl(*arguments, stdin=stdin)
    return [result.returncode, result.stdout, result.stderr]


@contextlib.contextmanager
def background(c, *arguments):
    """Runs a command until the block exits, for at most a minute."""
    command = [KUBECTL, "--kubeconfig", c.kubeconfig, "--cache-dir", c.kubeconfig + ".cache", "-n", c.namespace, *arguments]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True, bufsize=1) as process:
        deadline = threading.Timer(60 * PATIENCE, process.kill)
        deadline.start()
        try:
            yield process
        finally:
            deadline.cancel()
            process.kill()
