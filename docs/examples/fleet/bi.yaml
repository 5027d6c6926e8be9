# It reads from the warehouse, so it stops before the warehouse and starts after it.
cluster: bi
product: atscale
labels: { env: prod, site: a }
needs: [wh]
nodes:
  bi-1: { roles: [coordinator] }
  bi-2: { roles: [engine] }
  bi-3: { roles: [engine] }
