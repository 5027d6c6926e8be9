# Muster agent. Nothing needs to be set: `muster-agent join` brings what this host must know of its fleet.
# Every option is listed with its default. To set one, remove its "#".
# Files named *.yaml in agent.d beside this one may set options too. After a change: systemctl reload muster-agent
# Option lines start with "#" without a blank.

# This host's name in cluster files, and for `muster host add`. Default: the host name.
#host: db-01.example.com

# Address and port at which the controllers of this host's fleet reach the agent. Nothing listens before the host has joined.
#listen: 0.0.0.0:7420

# The NATS servers to which observations are published. Commands work without them.
#nats:
# Addresses, tried in order. Default: those that this host was told when it joined. Where NATS has moved since, name it here.
#  servers: [nats://127.0.0.1:4222]
# Other certificates for NATS than the agent's own; PEM files. Or false: plain text, for a server that only this host can reach.
#  tls:
#    ca: /etc/muster/tls/ca.pem
#    cert: /etc/muster/tls/host.pem
#    key: /etc/muster/tls/host.key
# Replicas of the journal: 1 on one server, 3 on three. Only the controller uses this; here it has no effect.
#  replicas: 1

# Folder for the ledger, the highest epoch and command output. Must be on a disk that survives a reboot.
#state: /var/lib/muster/agent

# Folders with product definitions, one subfolder per product; later folders add to earlier ones. The agent runs only what these definitions
# contain.
#products: [/usr/lib/muster/shared/products, /etc/muster/products.d]

# A certificate of your own authority for this host, and that authority; PEM files. Default: those from joining, in the state folder.
#tls:
#  ca: /etc/muster/tls/ca.pem
#  cert: /etc/muster/tls/host.pem
#  key: /etc/muster/tls/host.key

# An agent that belongs to no fleet joins by itself, with a token from `muster host add`. Default: it waits for `muster-agent join`.
#join:
# Where it asks.
#  controller: db-admin:7410
# Only root should be able to read it.
#  tokenFile: /etc/muster/join.token

# With true the agent only reports: it refuses every command, patch, reboot and power-off, whoever asks. Runs with --manual still work.
#observeOnly: false

# How commands run: systemd (transient units, which survive the agent), detached (child processes in their own sessions, for hosts without
# systemd), or auto (systemd if it is PID 1).
#runner: auto

# Options that this host pins, by product and option; a cluster file with another value is rejected. Users, files with a secret and programs
# that run as root can be set only here: no cluster file can choose them. Example: { PRODUCT: { user: bi } }
#pinnedOptions: {}

# What `muster patch` runs here, as root and without a shell. Root alone must be able to write this file and the programs.
#patching:
# Fetches the updates while the nodes run. Default: `download` of a bundled script that `patch` names, or else none.
#  download: [/usr/local/sbin/fetch-updates]
# Exits with 0 if there are updates, and with 1 if not. Default: none, so this host is always drained and patched.
#  hasUpdates: [/usr/lib/muster/patch-apt, has-updates]
# Installs the updates. Default: none, so this host is never patched.
#  patch: [/usr/local/sbin/patch-host]
# Exits with 0 if a reboot is needed, and with 1 if not. Default: none.
#  rebootNeeded: [/usr/bin/test, -e, /run/reboot-required]
# Default: none, so `muster patch` never reboots this host.
#  reboot: [/usr/bin/systemctl, reboot]
# The order pauses if the patch takes longer. The command is not killed.
#  patchWithin: 1h
# The same for a reboot, until the agent answers again.
#  rebootWithin: 15m

# What `muster hosts` shows of updates, kernels and the need to reboot. Reading it changes nothing on this host: docs/queries.md.
#inventory:
# With false the agent never starts a package manager by itself, and all of that is unknown.
#  enabled: true
# How often it asks this host's repositories; 10m to 168h.
#  every: 6h

# Your own commands for --before, --while-down, --after and --by-task, under the same conditions: docs/tasks.md. For example:
# new-settings: { run: [/opt/site/apply-settings], undo: [/opt/site/old-settings], user: root, within: 10m }
#tasks: {}

# What `muster stop --power-off` runs here, under the same conditions: docs/power.md.
#power:
# Default: none, so Muster never powers this host off.
#  powerOff: [/usr/bin/systemctl, poweroff, --ignore-inhibitors]
# The order pauses if the host is not off by then.
#  powerOffWithin: 5m
# Units or products that no cluster file declares, and that may lose power while they run, such as a local cache.
#  ignoreServers: []

# Only for rehearsals and tests: never set this on a host with a database. Default: none.
#rehearsal:
# Divides heartbeat intervals, hold times and deadlines; 1 to 1000.
#  speed: 1
# A file by which the rehearsal slows time down on a busy machine. Default: none.
#  pace: /tmp/rehearsal/pace.json
# Prefix for every path of the definition. Default: none.
#  sysroot: /tmp/rehearsal/db-01
# The same by cluster, on a shared host. Default: none.
#  sysroots: {}
# By cluster, the folder of the simulator that the controller tells of its runs. Default: none.
#  worlds: {}
# Address of the simulated host's ports. Default: 127.0.0.1.
#  address: 127.0.0.2

# debug, info, warn, error or silent. Read the log with: journalctl -u muster-agent
#logLevel: info
