"""One of AtScale's own services, as far as others see it: a process that ends late after SIGTERM, and answers HTTP late after its start."""

import http.server
import os
import signal
import ssl
import sys
import threading
import time

PORTS = {"engine": 10502, "modeler": 10500}
SECONDS_UNTIL_IT_LISTENS = {"engine": 12, "modeler": 8}
SECONDS_TO_STOP = {"engine": 4, "modeler": 2}
# With certificates on its host, a service speaks only TLS and requires a client certificate.
TLS = "/etc/lab-tls"


class Answer(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        body = b"OK\n"
        self.send_response(200)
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
    if name in PORTS:
        time.sleep(SECONDS_UNTIL_IT_LISTENS[name])
        server = http.server.ThreadingHTTPServer(("0.0.0.0", PORTS[name]), Answer)
        if os.path.isdir(TLS):
            context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=f"{TLS}/ca.pem")
            context.load_cert_chain(f"{TLS}/server.pem", f"{TLS}/server.key")
            context.verify_mode = ssl.CERT_REQUIRED
            server.socket = context.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
        threading.Thread(target=server.serve_forever, daemon=True).start()
    while True:
        signal.pause()


main(sys.argv[1])
