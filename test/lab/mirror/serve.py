"""Serves the current folder, and logs each answer as TIME ADDRESS PATH. While the file `hold` exists, packages stop after their first bytes."""
import http.server
import os
import sys
import time


class Handler(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        with open("log", "a") as log:
            print(time.time(), self.client_address[0], self.path, file=log)

    # apt would otherwise miss lists that were published in the same second as the last ones.
    def send_head(self):
        del self.headers["If-Modified-Since"]
        return super().send_head()

    def copyfile(self, source, target):
        target.write(source.read(100))
        while self.path.endswith((".deb", ".rpm")) and os.path.exists("hold"):
            time.sleep(0.1)
        super().copyfile(source, target)
        self.log_message()


http.server.ThreadingHTTPServer(("", int(sys.argv[1])), Handler).serve_forever()
