# Muster controller. Nothing needs to be set. Every option is listed with its default. To set one, remove its "#".
# Option lines start with "#" without a blank.

# Name of this controller in leases and logs; must be unique among controllers. Default: the host name.
#name: muster-1.example.com

# Address and port for hosts that join and for people who have logged in. Always TLS.
#listen: 0.0.0.0:7410

# The Unix socket for root on this host, who needs no login.
#socket: /run/muster/controller/api.sock

# The HTTP API and the web console, over TLS. Or false: off.
#http:
# Its address and port.
#  listen: 0.0.0.0:7411
# A certificate that browsers trust; PEM files. Default: the controller's own, of which browsers warn.
#  tls:
#    cert: /etc/muster/tls/console.pem
#    key: /etc/muster/tls/console.key
# Where people open it, if not at this host's name and the port.
#  url: https://muster.example.com

# The NATS servers that store the journal and receive the agents' observations.
#nats:
# Addresses, tried in order; hosts that join are told the same. Default: the server on this host, or what a further controller was told.
#  servers: [nats://127.0.0.1:4222]
# Other certificates for NATS than the controller's own; PEM files. Or false: plain text, for a server that only this host can reach.
#  tls:
#    ca: /etc/muster/tls/ca.pem
#    cert: /etc/muster/tls/host.pem
#    key: /etc/muster/tls/host.key
# Replicas of the journal: 1 on one server, 3 on three.
#  replicas: 1

# Folder for this host's copy of the journal, the lease's lock file, and the fleet's authority with its key. Must be on a disk that survives a
# reboot.
#state: /var/lib/muster

# Who may use the nats-server of this host.
#natsUsers:
# The controller writes this file from the list of members, and nats.conf includes it.
# Outside /var/lib/muster, its folder must belong to the user muster and be in ReadWritePaths= of the unit.
#  file: /var/lib/muster/nats-users.conf
# That server's process id: it reads the file again after a change.
#  pidFile: /run/muster/nats/nats.pid

# Folder with cluster files. At start, files with new names are imported; afterwards use `muster apply`.
#clusters: /etc/muster/clusters

# Folders with product definitions, one subfolder per product; later folders add to earlier ones. Agents need the same definitions.
#products: [/usr/lib/muster/shared/products, /etc/muster/products.d]

# A certificate of your own authority for this controller, and that authority; PEM files. Default: the controller makes an authority at its
# first start, and lets in whoever has joined.
#tls:
#  ca: /etc/muster/tls/ca.pem
#  cert: /etc/muster/tls/host.pem
#  key: /etc/muster/tls/host.key

# Addresses of the agents.
#agents:
# Port of agents without an address below.
#  port: 7420
# HOST: address:port, if the host's name and the port above do not lead to its agent. Default: none.
#  addresses: {}

# How hosts are switched on, and seen to be off: docs/power.md.
#power:
# HOST: its fence agent. For example:
# db-1: {agent: /usr/sbin/fence_ipmilan, options: {ip: db-1-bmc, username: muster, lanplus: 1}, secretFiles: {password: /etc/muster/secrets/bmc}}
#  devices: {}
# The pause between two hosts being switched on.
#  stagger: 5s
# The order pauses if a host's agent has not answered by then.
#  bootWithin: 15m
# Hosts that go off last, besides those on which Muster finds a controller or NATS.
#  last: []

# Who is told when a run pauses or ends, or a cluster needs a person: docs/monitoring/README.md.
#notifications:
# NAME: a channel or service, with the file that holds its secret. For example:
# oncall: {type: pagerduty, keyFile: /etc/muster/secrets/pagerduty}
# chat: {type: slack, urlFile: /etc/muster/secrets/slack}
# Quotes of logs, commands and queries may hold rows of a database, so a receiver gets them only with `quotes: true`.
#  receivers: {}

# Your own checks, which a cluster file can require before each turn of a roll: docs/rollouts.md. For example:
# shop: {url: "https://shop.example/health"}
#checks: {}

# The Alertmanager in which alerts of a cluster are silenced while a run moves there. Default: none.
#alertmanager:
# Its address.
#  url: http://alertmanager.example.com:9093
# A file whose content is sent as a bearer token. Default: none.
#  tokenFile: /etc/muster/secrets/alertmanager
# Instead of a token: the user of its basic login. Default: none.
#  user: muster
# The file with that user's password.
#  passwordFile: /etc/muster/secrets/alertmanager
# LABEL=VALUE of the alerts to silence, all of them; {cluster} is the cluster's name, {hosts} any of its hosts with or without a port.
#  labels: ["cluster={cluster}"]

# Single sign-on by OpenID Connect; the same on every controller. See: muster docs logins. Default: none.
#oidc:
# Exactly as the provider writes it.
#  issuer: https://login.example.com
# The client that you have registered there.
#  clientId: muster
# A file with its secret. Default: it has none.
#  clientSecretFile: /etc/muster/secrets/oidc
# The authority of the provider's certificate. Default: the public authorities.
#  ca: /etc/muster/login-ca.pem
# Asked for in addition to openid.
#  scopes: [profile, email]
# Which claims to read.
#  claims:
# A person's name. Default: preferred_username, or else email, upn or sub.
#    name: preferred_username
# Their groups.
#    groups: groups
# At most 12h.
#  sessionLasts: 12h
# The role of each group, and optionally the clusters for which it counts: { dba: { role: operator, clusters: [bi-prod] } }
#  groups: {}

# The UPS to watch through NUT's upsd. Muster only reports until: muster ups arm. See: muster docs power. Default: none.
#ups:
# Its section in ups.conf.
#  name: rack
# Where upsd listens.
#  server: 127.0.0.1:3493
# A user with "upsmon secondary" in upsd.users.
#  user: muster
# The file with that user's password.
#  passwordFile: /etc/muster/secrets/upsd
# STARTTLS; true trusts the system's authorities, false is plain text. Required unless upsd is on loopback.
#  tls:
#    ca: /etc/muster/upsd-ca.pem
# The clusters that this UPS feeds. Default: all.
#  clusters: [bi-prod]
# Runtime that should be left after the stop.
#  reserve: 2m
# Time on battery before the stop, if the runtime or the stop's duration is unknown.
#  onBatteryFor: 1m
# How long mains power must hold to count as back.
#  onlineFor: 1m
# The charge in percent that the start waits for.
#  startAtCharge: 80
# Whether hosts are powered off and on too.
#  powerOff: false

# Only for rehearsals and tests. Default: none.
#rehearsal:
# Divides heartbeat intervals, hold times and deadlines; 1 to 1000.
#  speed: 1
# A file by which the rehearsal slows time down on a busy machine. Default: none.
#  pace: /tmp/rehearsal/pace.json
# Prefix for every path of a definition. Default: none.
#  sysroot: /tmp/rehearsal
# The same by cluster, on a shared host. Default: none.
#  sysroots: {}
# By cluster, the folder of the simulator that the controller tells of its runs. Default: none.
#  worlds: {}
# Address of the simulated hosts' ports. Default: 127.0.0.1.
#  address: 127.0.0.2

# debug, info, warn, error or silent. Read the log with: journalctl -u muster-controller
#logLevel: info
