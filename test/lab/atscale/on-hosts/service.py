"""One of AtScale's own services, as far as others see it: a process that ends late after SIGTERM, and answers HTTP late after its start."""

import http.server
import json
import os
import signal
import ssl
import sys
import threading
import time

# The vendor does not say which service answers for authentication on 10503.
PORTS = {"engine": [10502], "modeler": [10500, 10503]}
SECONDS_UNTIL_IT_LISTENS = {"engine": 12, "modeler": 8}
SECONDS_TO_STOP = {"engine": 4, "modeler": 2}
# With certificates on its host, a service speaks only TLS and requires a client certificate.
TLS = "/etc/lab-tls"
# While this file exists, the authentication service reports that it is bad.
AUTHENTICATION_BAD = "/run/authentication-bad"


def choose_answer(port, path):
    if (port, path) == (10502, "/ping"):
        return 200, "OK"
    if (port, path) == (10500, "/ping"):
        return 200, "**** design center OK ****"
    if (port, path) == (10503, "/health"):
        status = "bad" if os.path.exists(AUTHENTICATION_BAD) else "good"
        return 200, json.dumps({"id": "authDB", "status": status, "type": "authDB"})
    return 404, "not found"


class Answer(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        status, text = choose_answer(self.server.server_port, self.path)
        body = f"{text}\n".encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


def main(name):
    def stop(*_):
        time.sleep(SECONDS_TO_STOP.get(name, 0.2))
        os._exit(0)

    signal.signal(signal.SIGTERM, stop)
    time.sleep(SECONDS_UNTIL_IT_LISTENS.get(name, 0))
    for port in PORTS.get(name, []):
        server = http.server.ThreadingHTTPServer(("0.0.0.0", port), Answer)
        if os.path.isdir(TLS):
            context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=f"{TLS}/ca.pem")
            context.load_cert_chain(f"{TLS}/server.pem", f"{TLS}/server.key")
            context.verify_mode = ssl.CERT_REQUIRED
            server.socket = context.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
        threading.Thread(target=server.serve_forever, daemon=True).start()
    while True:
        signal.pause()


main(sys.argv[1])
