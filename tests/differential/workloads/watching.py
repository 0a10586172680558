"""Replays the changes of a collection."""
import json


def changes(c, kind, since, count, selector=""):
    """Returns the first `count` watch events after a resourceVersion, as [type, name]."""
    connection = c.server.connect()
    try:
        connection.request("GET", f"{c.path(kind)}?watch=true&timeoutSeconds=30&resourceVersion={since}&{selector}", headers=c.server.credentials)
        response = connection.getresponse()
        events = [json.loads(response.readline()) for _ in range(count)]
        return [[event["type"], event["object"]["metadata"]["name"]] for event in events]
    finally:
        connection.close()


def revision(c, kind):
    return c.server.get(c.path(kind)).body["metadata"]["resourceVersion"]
