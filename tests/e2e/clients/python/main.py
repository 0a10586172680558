"""Tests a cluster with the default settings of the official Python client and reports the checks that fail."""

import signal
import sys
import traceback

from kubernetes import __version__, client, config, dynamic, watch
from kubernetes.stream import portforward, stream

NAMESPACE = "default"
RELEASE = int(__version__.split(".")[0])
NAME = f"python-client-{RELEASE}"
DEADLINE_SECONDS = 60


def expect(found, wanted):
    if found != wanted:
        raise AssertionError(f"found {found!r}, wanted {wanted!r}")


def discovers_resources(core):
    resources = dynamic.DynamicClient(core.api_client).resources
    deployments = resources.get(api_version="apps/v1", kind="Deployment")
    expect(deployments.get(namespace=NAMESPACE).kind, "DeploymentList")


def patches_in_each_format(core):
    apply = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": NAME}, "data": {"applied": "yes"}}
    core.patch_namespaced_config_map(
        NAME, NAMESPACE, apply, field_manager="test", _content_type="application/apply-patch+yaml"
    )
    core.patch_namespaced_config_map(NAME, NAMESPACE, {"data": {"merged": "yes"}})
    patched = core.patch_namespaced_config_map(
        NAME, NAMESPACE, [{"op": "replace", "path": "/data/merged", "value": "no"}]
    )
    expect(patched.data, {"applied": "yes", "merged": "no"})
    core.delete_namespaced_config_map(NAME, NAMESPACE)


def orphans_dependents(core):
    owner = core.create_namespaced_secret(NAMESPACE, {"metadata": {"name": NAME}}).metadata
    reference = {"apiVersion": "v1", "kind": "Secret", "name": NAME, "uid": owner.uid}
    core.create_namespaced_secret(NAMESPACE, {"metadata": {"name": f"{NAME}-kept", "ownerReferences": [reference]}})
    core.delete_namespaced_secret(NAME, NAMESPACE, orphan_dependents=True)
    for event in watch.Watch().stream(core.list_namespaced_secret, NAMESPACE, field_selector=f"metadata.name={NAME}-kept"):
        if not event["object"].metadata.owner_references:
            break


def runs_a_command(core):
    output = stream(core.connect_get_namespaced_pod_exec, NAME, NAMESPACE, command=["echo", "sold"], stdout=True, stdin=False, tty=False)
    expect(output, "sold\n")


def starts_a_pod(core):
    container = client.V1Container(name="web", image="nginx", image_pull_policy="IfNotPresent")
    core.create_namespaced_pod(
        NAMESPACE,
        client.V1Pod(
            metadata=client.V1ObjectMeta(name=NAME),
            spec=client.V1PodSpec(containers=[container], termination_grace_period_seconds=1),
        ),
    )
    for event in watch.Watch().stream(core.list_namespaced_pod, NAMESPACE, field_selector=f"metadata.name={NAME}"):
        if is_ready(event["object"]):
            break


def is_ready(pod):
    return any(each.type == "Ready" and each.status == "True" for each in pod.status.conditions or [])


def runs_a_command_that_reads_its_input_to_the_end(core):
    command = stream(
        core.connect_get_namespaced_pod_exec,
        NAME,
        NAMESPACE,
        command=["sh", "-c", "wc -c; exit 3"],
        stdin=True,
        stdout=True,
        stderr=True,
        tty=False,
        _preload_content=False,
    )
    command.write_stdin("x" * 100_000)
    command.close_channel(0)
    command.run_forever(timeout=DEADLINE_SECONDS)
    expect(command.read_stdout().strip(), "100000")
    expect(command.returncode, 3)


def forwards_a_port(core):
    forward = portforward(core.connect_get_namespaced_pod_portforward, NAME, NAMESPACE, ports="80")
    connection = forward.socket(80)
    connection.sendall(b"GET / HTTP/1.0\r\n\r\n")
    page = b"".join(iter(lambda: connection.recv(65536), b""))
    expect(b"Welcome to nginx" in page, True)
    expect(forward.error(80), None)


def follows_the_log(core):
    for line in watch.Watch().stream(core.read_namespaced_pod_log, NAME, NAMESPACE):
        if "GET / HTTP/1.0" in line:
            break


def sees_the_pod_go(core):
    core.delete_namespaced_pod(NAME, NAMESPACE)
    for event in watch.Watch().stream(core.list_namespaced_pod, NAMESPACE, field_selector=f"metadata.name={NAME}"):
        if event["type"] == "DELETED":
            break


def too_late(*_):
    raise TimeoutError(f"timed out after {DEADLINE_SECONDS} s")


def main():
    config.load_kube_config()
    core = client.CoreV1Api()
    signal.signal(signal.SIGALRM, too_late)
    failed = 0
    # Debian's release can neither select a patch format nor close the input.
    newer = (patches_in_each_format, runs_a_command_that_reads_its_input_to_the_end) if RELEASE >= 37 else ()
    for check in (
        discovers_resources,
        orphans_dependents,
        starts_a_pod,
        runs_a_command,
        *newer,
        forwards_a_port,
        follows_the_log,
        sees_the_pod_go,
    ):
        signal.alarm(DEADLINE_SECONDS)
        try:
            check(core)
        except Exception:
            failed += 1
            print(f"failed: {check.__name__}", file=sys.stderr)
            traceback.print_exc(limit=-3)
        finally:
            signal.alarm(0)
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
