"""Client for one API server, configured by a kubeconfig with a client certificate or a token."""
import base64
import contextlib
import fcntl
import gzip
import http.client
import json
import os
import ssl
import tempfile
import time
import urllib.parse
from dataclasses import dataclass, field

import yaml

JSON = "application/json"


@dataclass
class Answer:
    code: int  # 0 if there was no response
    body: object  # parsed JSON, or text if the response is not JSON
    warnings: list = field(default_factory=list)
    headers: dict = field(default_factory=dict)

    @property
    def ok(self):
        return 200 <= self.code < 300


class Server:
    def __init__(self, kubeconfig):
        self.kubeconfig = kubeconfig
        with open(kubeconfig) as file:
            config = yaml.load(file, getattr(yaml, "CSafeLoader", yaml.SafeLoader))
        context = _named(config, "context", config["current-context"])
        cluster, user = _named(config, "cluster", context["cluster"]), _named(config, "user", context["user"])
        self.address = urllib.parse.urlparse(cluster["server"]).netloc
        self.tls = ssl.create_default_context(cadata=_pem(cluster, "certificate-authority"))
        self.credentials = {"Authorization": "Bearer " + user["token"]} if "token" in user else {}
        if not self.credentials:
            with tempfile.NamedTemporaryFile("w") as file:
                file.write(_pem(user, "client-certificate") + os.linesep + _pem(user, "client-key"))
                file.flush()
                self.tls.load_cert_chain(file.name)
        self.connection = self.connect()

    def connect(self):
        return http.client.HTTPSConnection(self.address, context=self.tls, timeout=90)

    def ask(self, method, path, body=None, content_type=JSON, accept=JSON, headers=None, raw=False):
        sent = {"Accept": accept, "User-Agent": "apidiff", **self.credentials, **(headers or {})}
        if body is not None:
            sent["Content-Type"] = content_type
            body = body if isinstance(body, bytes) else json.dumps(body).encode()
        for _ in range(2):  # retry once after a closed connection or a timeout
            try:
                self.connection.request(method, path, body, sent)
                response = self.connection.getresponse()
                answer = _read(response, raw)
                if answer.code != 504 or "resourceVersion" in path:
                    return answer
            except (OSError, http.client.HTTPException) as failure:
                self.connection.close()
                answer = Answer(0, repr(failure))
        return answer

    def get(self, path, **options):
        return self.ask("GET", path, **options)

    def shared_get(self, path):
        """Sends a GET whose recorded response all sections share."""
        return self.get(path)

    def wait(self, condition, seconds=60):
        """Polls until `condition(self)` is true."""
        end = time.monotonic() + seconds
        while not condition(self):
            if time.monotonic() > end:
                raise TimeoutError(f"{self.address}: a condition was not met within {seconds} s")
            time.sleep(0.1)

    def begin(self, section):
        """Marks the start of a section, for recording."""

    def end(self, section):
        """Marks the end of a section, for recording."""

    def shared(self):
        return self._locked(fcntl.LOCK_SH)

    def exclusive(self):
        """Locks out other runs that use this kubeconfig."""
        return self._locked(fcntl.LOCK_EX)

    @contextlib.contextmanager
    def _locked(self, mode):
        with open(self.kubeconfig) as file:
            fcntl.flock(file, mode)
            yield


def _read(response, raw):
    data = response.read()
    if response.getheader("Content-Encoding") == "gzip":
        data = gzip.decompress(data)
    try:
        body = data.decode("latin-1") if raw else json.loads(data)
    except ValueError:
        body = data.decode("latin-1")
    headers = {name.lower(): value for name, value in response.getheaders()}
    return Answer(response.status, body, response.headers.get_all("Warning") or [], headers)


def _named(config, what, name):
    return next(entry[what] for entry in config[what + "s"] if entry["name"] == name)


def _pem(entry, name):
    if name + "-data" in entry:
        return base64.b64decode(entry[name + "-data"]).decode()
    with open(entry[name]) as file:
        return file.read()
