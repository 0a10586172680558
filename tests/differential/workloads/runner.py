"""Finds, runs, records and compares the scenarios of the modules in scenarios/."""
import concurrent.futures
import dataclasses
import importlib
import json
import pathlib
import time
import traceback
from typing import Callable

import intended
from client import Server
from workloads.cluster import Cluster

HERE = pathlib.Path(__file__).parent
ABSENT = "<not observed>"
_SCENARIOS = []


@dataclasses.dataclass
class Scenario:
    name: str
    steps: Callable
    quick: bool
    exclusive: bool


@dataclasses.dataclass
class Result:
    name: str
    observations: dict
    failure: str
    timeouts: list
    seconds: float


def scenario(steps=None, *, quick=False, exclusive=False):
    """Registers a function that takes a Cluster. quick: part of ./check. exclusive: changes nodes or affects other namespaces."""
    def register(function):
        _SCENARIOS.append(Scenario(f"{function.__module__.split('.')[-1]}/{function.__name__}", function, quick, exclusive))
        return function
    return register(steps) if steps else register


def discover():
    for file in sorted((HERE / "scenarios").glob("*.py")):
        importlib.import_module("workloads.scenarios." + file.stem)
    return _SCENARIOS


def run(kubeconfig, scenarios, jobs):
    server, shared = Server(kubeconfig), [each for each in scenarios if not each.exclusive]
    with server.shared(), concurrent.futures.ThreadPoolExecutor(jobs) as threads:
        results = list(threads.map(lambda each: _run(kubeconfig, each), shared))
    for each in scenarios:
        if each.exclusive:
            with server.exclusive():
                results.append(_run(kubeconfig, each))
    return results


def _run(kubeconfig, each):
    begun, cluster, failure = time.monotonic(), Cluster(kubeconfig), ""
    try:
        with cluster:
            each.steps(cluster)
    except Exception:  # noqa: BLE001 - reported with the scenario, so that the others still run
        failure = traceback.format_exc(-3)
    if not failure and not cluster.observations:
        failure = "the scenario observes nothing"
    return Result(each.name, cluster.observations, failure, cluster.timeouts, time.monotonic() - begun)


def _file(result):
    return HERE / "recorded" / (result.name.split("/")[0] + ".json")


def _recorded(result):
    return json.loads(_file(result).read_text()) if _file(result).exists() else {}


def record(results):
    """A scenario that fails or times out on upstream is not recorded, because its observations would be arbitrary."""
    rejected = 0
    for result in results:
        print(f"{result.name} ({result.seconds:.0f} s): {json.dumps(result.observations)}")
        if result.failure or result.timeouts:
            rejected += 1
            print(f"  NOT RECORDED: {result.failure} {'; '.join(result.timeouts)}")
            continue
        known = {each.name for each in _SCENARIOS}
        area = {name: seen for name, seen in {**_recorded(result), result.name: result.observations}.items() if name in known}
        _file(result).parent.mkdir(exist_ok=True)
        _file(result).write_text("{\n" + ",\n".join(f"{json.dumps(name)}: {_lines(area[name])}" for name in sorted(area)) + "\n}\n")
    print(f"{len(results) - rejected} scenarios recorded, {rejected} not recorded")
    return 1 if rejected else 0


def _lines(observations):
    return "{\n" + ",\n".join(f"  {json.dumps(name)}: {json.dumps(value, sort_keys=True)}" for name, value in observations.items()) + "\n}"


def compare(results):
    same, explained, different, failed = 0, 0, 0, 0
    for result in results:
        theirs = _recorded(result).get(result.name, {})
        differences = []
        for name in {**theirs, **result.observations}:
            expected, found = (json.dumps(side.get(name, ABSENT), sort_keys=True) for side in (theirs, result.observations))
            if expected == found:
                same += 1
            elif intended.explains_observation(f"{result.name}: {name}"):
                explained += 1
            else:
                differences.append(f"  {name}\n    upstream: {expected}\n    Kvorum:   {found}")
        different += len(differences)
        problems = [result.failure] if result.failure else []
        if not intended.explains_observation(f"{result.name}: timeout"):
            problems += result.timeouts
        failed += bool(problems)
        if differences or problems:
            print("\n".join([f"{result.name} ({result.seconds:.0f} s)", *differences, *problems]))
    print(f"{len(results)} scenarios, of which {failed} failed or timed out; "
          f"{same + explained + different} observations: {same} same, {explained} intended, {different} different")
    return 1 if different or failed else 0
