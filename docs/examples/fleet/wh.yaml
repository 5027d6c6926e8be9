# The warehouse that bi reads from. The child aggregator serves while the master restarts.
cluster: wh
product: singlestore
labels: { env: prod, site: a }
nodes:
  wh-agg: { roles: [master-aggregator] }
  wh-child: { roles: [child-aggregator] }
  wh-leaf-1: { roles: [leaf] }
  wh-leaf-2: { roles: [leaf] }
