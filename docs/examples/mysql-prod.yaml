# Three members of a MySQL replication group. Give a node `member: NAME` where its MEMBER_HOST is not its host's name.
cluster: mysql-prod
product: mysql
nodes:
  my-1: { roles: [member] }
  my-2: { roles: [member] }
  my-3: { roles: [member] }
