# It stands alone. A roll needs three administrators, and a second node of every other role.
cluster: oc
product: ocient
labels: { env: test, site: a }
nodes:
  oc-adm-1: { roles: [administrator, sql] }
  oc-adm-2: { roles: [administrator, sql] }
  oc-adm-3: { roles: [administrator] }
  oc-f1: { roles: [foundation] }
  oc-f2: { roles: [foundation] }
  oc-load: { roles: [loader] }
