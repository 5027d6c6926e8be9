# A MongoDB replica set of three. Give a node `member` where rs.conf() has another name for its host, or an address.
cluster: mongodb-prod
product: mongodb
nodes:
  mongo-1: { roles: [member] }
  mongo-2: { roles: [member] }
  mongo-3: { roles: [member] }
