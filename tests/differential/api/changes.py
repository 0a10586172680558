"""Generates single-field changes to valid objects from upstream's OpenAPI document."""
import copy
import functools
import pathlib
import random

import yaml

import intended
from api.compare import differences, normal

SEED = 1
REMOVE = object()
DRY = "?dryRun=All"
OWNERS = {".metadata.managedFields"}  # compared only for the unchanged object
SCALARS = {"Quantity": "quantity", "IntOrString": "int-or-string", "Time": "time", "MicroTime": "microtime"}
GOOD = {"string": "other", "integer": 7, "number": 1.5, "boolean": True, "quantity": "3", "int-or-string": 3, "bytes": "b3RoZXI=",
        "time": "2020-02-02T02:02:02Z", "microtime": "2020-02-02T02:02:02.000002Z", "any": {"a": 1}}
BAD = {
    "string": {"empty": "", "odd": "Not Valid!", "long": "x" * 300},
    "integer": {"zero": 0, "negative": -1, "huge": 2 ** 31 - 1},
    "number": {"zero": 0, "negative": -1.5},
    "quantity": {"zero": "0", "negative": "-1", "fraction": "0.5", "huge": "1000Ti", "odd": "much"},
    "int-or-string": {"zero": 0, "negative": -1, "huge": 70000, "empty": "", "odd": "Not Valid!", "percent": "150%", "digits": "5"},
    "bytes": {"empty": "", "odd": "not base64!"},
    "time": {"empty": "", "odd": "yesterday", "zone": "2020-02-02T02:02:02.5+01:00"},
    "microtime": {"odd": "yesterday", "coarse": "2020-02-02T02:02:02Z"},
    "array": {"empty": []}, "object": {"empty": {}}, "map": {"empty": {}}, "boolean": {}, "any": {"empty": {}, "text": "text"},
}


class Schemas:
    def __init__(self, document):
        self.definitions = document["definitions"]
        self.kinds = {("/".join(filter(None, (entry["group"], entry["version"]))), entry["kind"]): name
                      for name, definition in self.definitions.items() for entry in definition.get("x-kubernetes-group-version-kind", [])}

    def of(self, thing):
        return {"$ref": self.kinds[thing["apiVersion"], thing["kind"]]}

    def resolve(self, schema):
        """Returns the category of the value, its type name and its resolved schema."""
        name = schema.get("$ref", "").split("/")[-1]
        schema, name = self.definitions.get(name, schema), name.split(".")[-1]
        if name in SCALARS:
            return SCALARS[name], name, schema
        if name.startswith("JSONSchemaPropsOr"):
            return self.resolve({"$ref": next(full for full in self.definitions if full.endswith(".JSONSchemaProps"))})
        sort = schema.get("type", "any")
        if sort == "object" and "properties" not in schema:
            sort = "map" if "additionalProperties" in schema else "any"
        return ("bytes" if schema.get("format") == "byte" else sort), name, schema

    def sample(self, schema, depth=0):
        sort, _, schema = self.resolve(schema)
        if sort == "object":
            return {name: self.sample(schema["properties"][name], depth + 1) for name in schema.get("required", []) if depth < 6}
        if sort == "array":
            return [self.sample(schema["items"], depth + 1)]
        if sort == "map":
            return {"other": self.sample(schema["additionalProperties"], depth + 1)}
        return schema["enum"][-1] if "enum" in schema else GOOD[sort]

    def changes(self, value, schema, path, dice, seen):
        """Yields (path, label, new value). Absent fields are tried once per type and entry of `seen`."""
        sort, type_name, resolved = self.resolve(schema)
        if path:
            yield from ((path, label, new) for label, new in self._replacements(value, sort, resolved, dice).items() if new != value)
        if sort == "array":
            for index, item in enumerate(value):
                yield from self.changes(item, resolved["items"], path + (index,), dice, seen)
        elif sort == "map":
            for name, item in value.items():
                yield from self.changes(item, resolved["additionalProperties"], path + (name,), dice, seen)
        elif sort == "object" and isinstance(value, dict):
            for name, inner in resolved["properties"].items():
                if intended.is_newer(type_name, name) or not path and name in ("apiVersion", "kind"):
                    continue
                if name in value:
                    yield from self.changes(value[name], inner, path + (name,), dice, seen)
                elif seen(path + (name,), type_name):
                    yield from ((path + (name,), "added " + label, new) for label, new in self._additions(inner).items())

    def _replacements(self, value, sort, schema, dice):
        found = {"missing": REMOVE, **BAD[sort]}
        if "enum" in schema:
            found.pop("long", None)
            found.update({f"={choice}": choice for choice in schema["enum"]})
        elif sort == "boolean":
            found["flipped"] = not value
        elif sort in GOOD:
            found["other"] = GOOD[sort]
        if sort == "string" and "/" in value:
            found.update({"upward": value + "/../x", "absolute": "/" + value} if value[0] != "/" else {"upward": value + "/../x"})
        if sort == "array" and value:
            found["duplicate"] = value + value[:1]
        if sort == "map" and value:
            found["odd key"] = {**value, "Not Valid!": next(iter(value.values()))}
        rare = {"null": None, "wrong type": 5 if sort in ("string", "bytes") else [True] if sort != "array" else "text"}
        if sort == "integer":
            rare.update({"overflow": 2 ** 40, "quoted": "1"})
        if sort == "array":
            rare["null item"] = value + [None]
        if sort == "object" and isinstance(value, dict):
            rare["unknown field"] = {**value, "unheardOf": 1}
        return {**found, **{label: new for label, new in rare.items() if dice.random() < 0.15}}  # these test the decoder, not the field

    def _additions(self, schema):
        sort, _, _resolved = self.resolve(schema)
        found = {"value": self.sample(schema)}
        found.update({label: new for label, new in BAD[sort].items() if label in ("empty", "odd", "zero", "negative") and new != found["value"]})
        return {**found, "false": False} if sort == "boolean" else found


def changed(thing, path, new):
    """Returns a copy of the object with one value replaced or removed."""
    result = holder = copy.copy(thing)
    for step in path[:-1]:
        holder[step] = copy.copy(holder[step])
        holder = holder[step]
    if new is REMOVE:
        del holder[path[-1]]
    else:
        holder[path[-1]] = new
    return result


def dotted(path):
    return "".join(f"[{step}]" if isinstance(step, int) else f".{step}" for step in path).lstrip(".")


@functools.cache
def _seed_entries(pattern):
    return [entry for file in sorted(pathlib.Path(__file__).parent.glob(pattern)) for entry in yaml.safe_load(file.read_text())["seeds"]]


def seeds(pattern="seeds*.yaml"):
    """Yields (title, object without status, its status or None, options)."""
    for entry in _seed_entries(pattern):
        thing = {"apiVersion": entry["is"].split()[0], "kind": entry["is"].split()[1], **copy.deepcopy(entry["object"])}
        thing["metadata"] = {"name": "apidiff", **thing.get("metadata", {})}
        yield entry["is"], thing, thing.pop("status", None), entry


def sections():
    """Returns one section per kind."""
    titles = dict.fromkeys(title for title, *_ in seeds())
    return [(f"kind {title}", functools.partial(_kind, title)) for title in titles]


@functools.cache
def _schemas(upstream):
    return Schemas(upstream.shared_get("/openapi/v2").body)


def _kind(wanted, pair):
    schemas = _schemas(pair.upstream)
    tried = set()
    for title, thing, status, options in seeds():
        if title != wanted:
            continue

        def plan(verb, subject, within):
            def first_time(path, type_name):
                key = (verb, thing["apiVersion"], thing["kind"], type_name, path[-1])
                return within(path) and key not in tried and not tried.add(key)
            dice = random.Random(f"{SEED} {verb} {title}")
            return [change for change in schemas.changes(subject, schemas.of(thing), (), dice, first_time) if within(change[0])]

        def chosen(path):
            text = dotted(path)
            if "vary" in options:
                return text.startswith(tuple(options["vary"]))
            return text == "metadata.name" or not text.startswith(("metadata", "status", *options.get("keep", ())))

        _creations(pair, title, thing, plan("create", thing, chosen))
        if options.get("store", True) and "update" in pair.resource(thing)["verbs"]:
            if all(answer.ok for answer in pair.store(thing)):
                if options.get("conditions"):
                    _await_conditions(pair, pair.path(thing))
                pair.settle(pair.path(thing))
                worth_it = [change for change in plan("update", thing, chosen)
                            if change[1].startswith(("missing", "other", "flipped", "=", "added value", "negative"))
                            and (change[0] != ("metadata", "name") or "vary" in options)]
                _updates(pair, "update", title, pair.path(thing), "", {}, worth_it)
                if status:
                    _updates(pair, "status", title, pair.path(thing), "/status", {"status": status},
                             plan("status", {**thing, "status": status}, lambda path: path[0] == "status"))
            pair.clear()


def _await_conditions(pair, path):
    pair.wait(lambda server: server.get(path).body["status"].get("conditions"))


def _creations(pair, title, thing, changes):
    target = pair.collection(thing) + (DRY if "update" in pair.resource(thing)["verbs"] else "")
    known = OWNERS | _paths(pair.count(f"create {title}: unchanged", pair.both("POST", target, thing)))
    for path, label, new in changes:
        pair.count(f"create {title}: {dotted(path)} {label}", pair.both("POST", target, changed(thing, path, new)), known, _shown(new))


def _updates(pair, verb, title, target, subresource, overlay, changes):
    current = {}

    def put(server, change):
        for _ in range(4):  # retry if a controller has updated the object
            if server not in current:
                current[server] = server.get(target).body
            thing = {**current[server], **overlay}
            thing["metadata"] = {name: value for name, value in thing["metadata"].items() if name != "managedFields"}
            answer = server.ask("PUT", target + subresource + DRY, changed(thing, *change) if change else thing)
            if answer.code != 409 or change and change[0][-1] in ("resourceVersion", "uid"):
                break
            del current[server]
        if answer.ok and not subresource:
            answer.body.pop("status", None)  # written by controllers
        return answer

    answers = pair.each(lambda server: put(server, None))
    by_controllers = _paths(differences(*(normal({**current[server], "status": None}) for server in pair.servers if server in current)))
    known = OWNERS | by_controllers | _paths(pair.count(f"{verb} {title}: unchanged", answers, by_controllers))
    for path, label, new in changes if all(answer.ok for answer in answers) else ():
        try:
            answers = pair.each(lambda server: put(server, (path, new)))
        except (KeyError, IndexError, TypeError):
            continue  # the server dropped this field
        pair.count(f"{verb} {title}: {dotted(path)} {label}", answers, known, _shown(new))


def _paths(found):
    return {difference[0] for difference in found} - {"warnings", "causes"}


def _shown(new):
    return "" if new is REMOVE else new
