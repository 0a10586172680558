"""Reads intended.yaml (intended differences from upstream) and known-bugs.yaml (unintended ones)."""
import pathlib
import re

import yaml


def _load():
    sections = yaml.safe_load((pathlib.Path(__file__).parent / "intended.yaml").read_text())
    for entry in (entry for entries in sections.values() for entry in entries):
        if not entry.get("reason") or not entry.get("source"):
            raise ValueError(f"intended.yaml: {entry} needs a reason and a source")
    return sections


_SECTIONS = _load()
_NEWER = {name for entry in _SECTIONS["newerFields"] for name in entry["names"]}


def _patterns(section, *keys):
    return [[re.compile(entry.get(key, "")) for key in keys] for entry in _SECTIONS[section]]


_FIELDS = _patterns("fields", "case", "path", "values")
_CASES = _patterns("cases", "case", "responses")
_OBSERVATIONS = _patterns("observations", "name")
_KNOWN_BUGS = [re.compile(entry["case"]) for entry in yaml.safe_load((pathlib.Path(__file__).parent / "known-bugs.yaml").read_text())]


def is_known_bug(case):
    return any(pattern.search(case) for pattern in _KNOWN_BUGS)


def is_newer(type_name, field):
    return field in _NEWER or f"{type_name}.{field}" in _NEWER


def explains(case, path, theirs, ours):
    return any(name.search(case) and where.search(path) and value.search(f"{theirs} | {ours}") for name, where, value in _FIELDS)


def explains_case(case, theirs, ours):
    messages = " | ".join("accepted" if answer.ok else str(answer.body) for answer in (theirs, ours))
    return any(name.search(case) and message.search(messages) for name, message in _CASES)


def explains_observation(name):
    return any(pattern.search(name) for pattern, in _OBSERVATIONS)
