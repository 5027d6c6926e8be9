import psycopg2
from client import write_all_the_time


def connect(host):
    connection = psycopg2.connect(host=host, port=6432, user="postgres", password="postgres", dbname="shop")
    connection.autocommit = True
    cursor = connection.cursor()
    cursor.execute("create table if not exists writes (number bigint primary key)")
    return lambda number: cursor.execute("insert into writes values (%s)", (number,))


# A pooler makes its clients wait.
write_all_the_time(connect, within=120)
