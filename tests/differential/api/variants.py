"""Explicit changes to the seeds, for validation rules that single-field changes do not cover."""
import functools
import pathlib

import yaml

from api import changes
from api.compare import differences, normal
from api.pair import MERGE


def sections():
    entries = yaml.safe_load((pathlib.Path(__file__).parent / "variants.yaml").read_text())["variants"]
    return [(f"variants {title}", functools.partial(_run, [entry for entry in entries if entry["of"] == title]))
            for title in dict.fromkeys(entry["of"] for entry in entries)]


def _merged(value, patch):
    """Applies a JSON merge patch. The text "N*x" expands to x repeated N times."""
    if isinstance(patch, dict):
        result = {**(value if isinstance(value, dict) else {})}
        result.update({name: _merged(result.get(name), inner) for name, inner in patch.items()})
        return {name: inner for name, inner in result.items() if inner is not None}
    if isinstance(patch, list):
        return [_merged(None, inner) for inner in patch]
    count, star, text = str(patch).partition("*")
    return text * int(count) if star and count.isdigit() else patch


def _run(entries, pair):
    for entry in entries:
        seed = next(thing for title, thing, _, _ in changes.seeds() if title == entry["of"])
        base = _merged(seed, entry.get("base", {}))
        for patch in entry.get("create", ()):
            answers = pair.both("POST", pair.collection(base) + changes.DRY, _merged(base, patch))
            pair.count(f"create {entry['of']}: {patch}", answers, changes.OWNERS)
        if entry.keys() & {"update", "status", "approval", "finalize"}:
            _change(pair, entry, base)


def _change(pair, entry, base):
    path = pair.path(base)
    pair.store(base)
    pair.settle(path)
    if "storedStatus" in entry:
        pair.both("PATCH", path + "/status", {"status": entry["storedStatus"]}, MERGE)
        pair.settle(path)
    stored = [answer.body for answer in pair.both("GET", path)]
    known = changes.OWNERS | {found[0] for found in differences(*map(normal, stored))}
    for verb in ("update", "status", "approval", "finalize"):
        target = path + ("" if verb == "update" else "/" + verb) + changes.DRY
        for patch in entry.get(verb, ()):
            def put(server, patch=patch, target=target):
                thing = _merged(stored[pair.servers.index(server)], {"metadata": {"managedFields": None}})
                return server.ask("PUT", target, _merged(thing, patch))
            pair.count(f"{verb} {entry['of']}: {patch}", pair.each(put), known)
    pair.clear()
