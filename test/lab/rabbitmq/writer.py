from broker import open_connection
from client import write_all_the_time


def connect(host):
    channel = open_connection(host).channel()
    channel.queue_declare("writes", durable=True, arguments={"x-queue-type": "quorum"})
    # Each publish then returns only once a majority has the message.
    channel.confirm_delivery()
    return lambda number: channel.basic_publish("", "writes", str(number), mandatory=True)


write_all_the_time(connect)
