"""Takes out of the queue what was written before now, notes it, and prints the numbers of all messages ever taken: reader.py HOST NOTES"""

import sys
import time

from broker import open_connection

SILENT_SECONDS = 10


def main(host, notes):
    now = time.time_ns()
    with open_connection(host) as connection:
        channel = connection.channel()
        with open(notes, "a") as received:
            for delivery, _, body in channel.consume("writes", inactivity_timeout=SILENT_SECONDS):
                if delivery is None or int(body) > now:
                    break
                print(body.decode(), file=received, flush=True)
                channel.basic_ack(delivery.delivery_tag)
        channel.cancel()
    with open(notes) as received:
        print(received.read(), end="")


main(*sys.argv[1:])
