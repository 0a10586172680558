"""Runs in a pod: returns the host name over HTTP and UDP, and connects to others on request."""
import http.server
import json
import socket
import subprocess
import sys
import threading
import urllib.parse


def dial(host, port, protocol, path):
    try:
        with socket.socket(type=socket.SOCK_DGRAM if protocol == "udp" else socket.SOCK_STREAM) as connection:
            connection.settimeout(3)
            connection.connect((host, int(port)))
            connection.sendall(f"GET {path} HTTP/1.0\r\n\r\n".encode())
            response = connection.recv(512) if protocol == "udp" else connection.makefile("rb").read()
            return response.split(b"\r\n\r\n")[-1].decode()
    except ConnectionRefusedError:
        return "refused"
    except OSError:
        return "no response"


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        url = urllib.parse.urlparse(self.path)
        query = dict(urllib.parse.parse_qsl(url.query))
        if url.path == "/dial":
            text = json.dumps([dial(query["host"], query["port"], query["protocol"], query["path"]) for _ in range(int(query["times"]))])
        elif url.path == "/lookup":
            command = ["/busybox", "nslookup", "-type=" + query["type"], query["name"]]
            text = subprocess.run(command, capture_output=True, text=True, check=False).stdout
        elif url.path == "/resolve":
            text = resolve(query["name"])
        else:
            text = self.client_address[0] if url.path == "/client" else socket.gethostname()
        self.send_response(200)
        self.end_headers()
        self.wfile.write(text.encode())

    def log_message(self, *_):
        pass


def resolve(name):
    try:
        return " ".join(sorted(socket.gethostbyname_ex(name)[2]))
    except OSError:
        return "unknown"


class Server(http.server.ThreadingHTTPServer):
    def server_bind(self):  # without the reverse lookup of HTTPServer
        self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        self.socket.bind(self.server_address)


def main(port):
    datagrams = socket.socket(type=socket.SOCK_DGRAM)
    datagrams.bind(("", port))
    for each in (port, port + 1):
        threading.Thread(target=Server(("", each), Handler).serve_forever, daemon=True).start()
    while True:
        datagrams.sendto(socket.gethostname().encode(), datagrams.recvfrom(512)[1])


if __name__ == "__main__":
    main(int(sys.argv[1]))
