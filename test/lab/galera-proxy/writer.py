import pymysql
from client import write_all_the_time


def connect(host):
    def write(number):
        with pymysql.connect(host=host, user="app", password="app", database="shop", autocommit=True) as connection:
            connection.cursor().execute("insert into writes (number) values (%s)", (number,))

    return write


write_all_the_time(connect, within=30)
