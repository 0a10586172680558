"""Upstream's responses, stored in one file per section, so that a comparison needs no running upstream."""
import collections
import contextlib
import hashlib
import json
import lzma
import pathlib
import re

from client import Answer, Server

DIRECTORY = pathlib.Path(__file__).parent / "recorded"
HEADERS = ("content-type", "content-length", "content-encoding", "audit-id", "cache-control", "x-kubernetes-pf-flowschema-uid")


class NotRecorded(Exception):
    pass


def _file(section):
    return DIRECTORY / (re.sub(r"[^a-z0-9]+", "-", section.lower()) + ".json.xz")


def _key(request, options):
    return hashlib.sha256(repr((request, sorted(options.items()))).encode()).hexdigest()[:12]


def _without_descriptions(value):
    if isinstance(value, dict):
        return {name: _without_descriptions(inner) for name, inner in value.items() if name != "description" or not isinstance(inner, str)}
    return [_without_descriptions(inner) for inner in value] if isinstance(value, list) else value


def _stored_body(path, body):
    """Removes upstream's documentation and metric samples, which are not compared."""
    if path.startswith("/openapi"):
        return body[:4] if isinstance(body, str) else _without_descriptions(body)
    if path.startswith("/metrics"):
        return "\n".join(line for line in body.splitlines() if line.startswith("# TYPE"))
    if isinstance(body, dict) and "columnDefinitions" in body:
        return {**body, "columnDefinitions": _without_descriptions(body["columnDefinitions"])}
    return re.sub(r'"description":"(?:[^"\\]|\\.)*"', '"description":""', body) if "watch=" in path and isinstance(body, str) else body


class Recorder(Server):
    """A running server whose responses are recorded."""

    def begin(self, section):
        self._answers = collections.defaultdict(list)

    def end(self, section):
        DIRECTORY.mkdir(exist_ok=True)
        _file(section).write_bytes(lzma.compress(json.dumps(self._answers).encode()))

    def ask(self, *request, **options):
        answer = super().ask(*request, **options)
        headers = {name: "set" if name in HEADERS[3:] else answer.headers[name] for name in HEADERS if name in answer.headers}
        self._answers[_key(request, options)].append(json.dumps([answer.code, _stored_body(request[1], answer.body), answer.warnings, headers]))
        return answer

    def shared_get(self, path):
        if _file(path[1:]).exists():
            return Replay().shared_get(path)
        recorder = Recorder(self.kubeconfig)
        recorder.begin(path[1:])
        answer = recorder.get(path)
        recorder.end(path[1:])
        return answer

    def wait(self, condition, seconds=60):
        answers, self._answers = self._answers, collections.defaultdict(list)
        try:
            super().wait(condition, seconds)
        finally:
            self._answers = answers


class Replay:
    """Replays upstream's responses. Identical requests get their responses in the recorded order."""

    def begin(self, section):
        if not _file(section).exists():
            raise NotRecorded(f"the section {section} is not recorded; run it with --upstream and --record")
        self._answers = json.loads(lzma.decompress(_file(section).read_bytes()))

    def end(self, section):
        self._answers = {}

    def ask(self, *request, **options):
        answers = self._answers.get(_key(request, options))
        if not answers:
            raise NotRecorded(f"{request[0]} {request[1]} is not recorded; run its section with --upstream and --record")
        return Answer(*json.loads(answers.pop(0)))

    def get(self, path, **options):
        return self.ask("GET", path, **options)

    def shared_get(self, path):
        replay = Replay()
        replay.begin(path[1:])
        return replay.get(path)

    def wait(self, condition, seconds=60):
        pass

    def exclusive(self):
        return contextlib.nullcontext()
