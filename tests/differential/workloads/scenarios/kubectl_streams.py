"""Everyday kubectl commands that connect to containers."""
import http.client
import os
import pathlib
import re
import tempfile

from workloads.cluster import FOREVER, at, container
from workloads.commands import background, outcome, run
from workloads.runner import scenario

IMAGE = ["--image=busybox", "--image-pull-policy=IfNotPresent"]


@scenario
def log_options(c):
    c.output("echo one; echo two; sleep 2; printf 'three\\nno newline'", name="p")
    for option in ("--tail=1", "--tail=0", "--tail=3", "--limit-bytes=1", "--limit-bytes=6", "--since=24h", "--since-time=2099-01-01T00:00:00Z", "--follow",
                   "--prefix", "--previous", "--container=none"):
        c.observe(option, outcome(c, "logs", "p", option))
    stamped = run(c, "logs", "p", "--timestamps")
    c.observe("--timestamps", re.sub(r"\d", "N", stamped))
    c.observe("--since-time", run(c, "logs", "p", "--since-time=" + stamped.splitlines()[2].split()[0]))
    c.observe("--since=1s becomes empty", c.until(lambda: run(c, "logs", "p", "--since=1s") == ""))


@scenario
def logs_of_several_containers(c):
    c.pod("p", spec={"initContainers": [container("echo init", name="i")], "volumes": [{"name": "v", "emptyDir": {}}], "containers": [
        container("test -e /v/ran || { touch /v/ran; echo first; exit 1; }; echo second; " + FOREVER, "volumeMounts: [{name: v, mountPath: /v}]", "a"),
        container("echo other; " + FOREVER, name="b")]}, metadata="labels: {app: p}")
    c.until(lambda: c.logs("p", container="a") == "second\n" and c.logs("p", container="b") == "other\n")
    for options in ("p", "p --previous", "p -c i", "p --all-containers --prefix", "-l app=p -c b"):
        code, output, errors = outcome(c, "logs", *options.split())
        c.observe(options, [code, sorted(output.splitlines()), errors])
    c.observe("without a container's name", c.server.get(c.path("Pod", "p", "log")).body["message"])


@scenario
def logs_before_the_start(c):
    c.pod("p", fields="{image: absent, imagePullPolicy: Never}")
    c.wait_for("Pod", "p", lambda pod: at(pod, "status.containerStatuses.0.state.waiting.reason") == "ErrImageNeverPull")
    c.observe("logs", outcome(c, "logs", "p"))
    c.observe("exec", outcome(c, "exec", "p", "--", "true"))


@scenario
def follow_logs(c):
    c.pod("p", "echo one; until test -e /tmp/go; do sleep 1; done; echo two", "restartPolicy: Never")
    c.ready("p")
    with background(c, "logs", "-f", "p") as process:
        c.observe("before", process.stdout.readline())
        c.exec("p", "touch /tmp/go")
        c.observe("until the container ends", [process.stdout.read(), process.wait()])
    c.phase("p", "Succeeded")
    c.observe("exec afterwards", outcome(c, "exec", "p", "--", "true"))


@scenario
def exec_and_copy(c):
    c.pod("p", fields="{workingDir: /tmp, env: [{name: A, value: b}]}")
    c.ready("p")
    c.observe("streams and exit code", outcome(c, "exec", "p", "--", "sh", "-c", "echo $A $PWD; echo err >&2; exit 7"))
    c.observe("input", outcome(c, "exec", "-i", "p", "--", "wc", "-c", stdin="x" * 300000))
    c.observe("arguments", run(c, "exec", "p", "--", "printf", "[%s]", "a b", "", "&=%+", "é"))
    code, _, errors = outcome(c, "exec", "p", "--", "/none")
    c.observe("unknown command", [code, "no such file or directory" in errors])
    with tempfile.TemporaryDirectory() as name:
        directory, data = pathlib.Path(name), os.urandom(1 << 20)
        (directory / "in/sub").mkdir(parents=True)
        (directory / "in/sub/file").write_bytes(data)
        run(c, "cp", f"{name}/in", "p:/tmp/copy")
        run(c, "cp", "p:/tmp/copy", f"{name}/out")
        c.observe("copied both ways", (directory / "out/sub/file").read_bytes() == data)


@scenario
def run_with_input(c):
    code, output, _ = outcome(c, "run", "p", *IMAGE, "-i", "--rm", "--quiet", "--restart=Never", "--pod-running-timeout=110s", "--command", "--",
                              "sh", "-c", "while read a; do echo got $a; done; exit 4", stdin="one\ntwo\n")
    c.observe("result", [code, sorted(set(output.splitlines()))])
    c.observe("removed", c.gone("Pod", "p"))


@scenario
def attach(c):
    c.pod("p", "while read a; do echo got $a; done", "restartPolicy: Never", "{stdin: true, stdinOnce: true}")
    c.ready("p")
    with background(c, "attach", "-i", "p") as process:
        process.stdin.write("one\n")
        c.observe("reply", process.stdout.readline())
        process.stdin.close()
        c.observe("exit code", process.wait())
    c.observe("the closed input ends the container", at(c.phase("p", "Succeeded", "Failed"), "status.phase"))


@scenario
def port_forward(c):
    c.pod("p", "mkdir /tmp/w; cd /tmp/w; head -c 2000000 /dev/zero >index.html; httpd -p 127.0.0.1:8080; echo up; " + FOREVER,
          fields="ports: [{name: web, containerPort: 8080}]", metadata="labels: {app: p}")
    c.create("{kind: Service, metadata: {name: s}, spec: {selector: {app: p}, ports: [{port: 80, targetPort: web}]}}")
    c.ready("p")
    c.until(lambda: c.logs("p") == "up\n")
    for target, port in (("pod/p", ":8080"), ("service/s", ":80")):
        with background(c, "port-forward", "--address=127.0.0.1", target, port) as process:
            address, sizes = process.stdout.readline().split()[2], []
            for _ in range(3):
                connection = http.client.HTTPConnection(address, timeout=40)
                connection.request("GET", "/")
                sizes.append(len(connection.getresponse().read()))
            c.observe(target, sizes)


@scenario
def debug(c):
    c.pod("p", "echo target >/tmp/mark; " + FOREVER)
    c.ready("p")
    run(c, "debug", "p", *IMAGE, "--profile=general", "--target=c", "-c", "d", "--", "sh", "-c", "hostname; cat /proc/1/root/tmp/mark")
    pod = c.wait_for("Pod", "p", lambda thing: at(thing, "status.ephemeralContainerStatuses.0.state.terminated"))
    c.observe("ephemeral container", [at(pod, "status.ephemeralContainerStatuses.0.state.terminated.exitCode"), c.logs("p", container="d")])
    run(c, "debug", "p", "--profile=general", "--copy-to=copy", "-c", "c", "--", "sh", "-c", "echo copied; " + FOREVER)
    c.observe("copy", c.until(lambda: c.logs("copy") == "copied\n"))
