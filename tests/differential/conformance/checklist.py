"""Verifies the checklist of Kubernetes 1.34 conformance behaviours in this directory.

Each file maps the names of tests to the scenario that covers the behaviour, or to {uncovered: reason}. The names are those of
docs/KubeConformance-1.34.md in cncf/k8s-conformance (Apache-2.0)."""
import pathlib

import yaml


def verify(scenarios):
    names = {each.name for each in scenarios}
    covered, uncovered, problems = 0, 0, []
    for file in sorted(pathlib.Path(__file__).parent.glob("*.yaml")):
        for behaviour, entry in yaml.safe_load(file.read_text()).items():
            if isinstance(entry, dict) and entry.get("uncovered"):
                uncovered += 1
            elif isinstance(entry, str) and entry in names:
                covered += 1
            else:
                problems.append(f"{file.name}: {behaviour}: {entry} is neither a scenario nor a reason")
    print("\n".join([*problems, f"{len(names)} scenarios; {covered} conformance behaviours covered, {uncovered} listed with a reason"]))
    return 1 if problems else 0
