# PgBouncer in front of PostgreSQL. It is named under `proxies` in the cluster's file, with its databases as `leaderBackends`.
# Its own user may use the console at the Unix socket without a password, so it needs no login for Muster.
format: 2
product: pgbouncer
title: PgBouncer
source: pgbouncer.org/usage.html

roles:
  proxy: { title: Proxy }

servers:
  pgbouncer:
    named: [pgbouncer]
    settings: { config: [operand] }
    switches: [-d, -q, -v, -vv, -R, -dq, -qd, -dR, -Rd, -dv, --daemon, --quiet, --verbose, --reboot]
    inspect: pgbouncer/settings

options:
  unit: { type: text, pattern: "[A-Za-z0-9][A-Za-z0-9._@-]*", default: pgbouncer, why: "the systemd unit of PgBouncer" }
  user:
    type: user
    default: postgres
    decidedBy: host
    found: found.pgbouncer.user
    why: "the account that runs PgBouncer"
  port:
    type: port
    default: 6432
    found: int(found.pgbouncer.settings.port)
    why: "PgBouncer's port (`listen_port`)"
  socket:
    type: path
    default: /var/run/postgresql
    found: found.pgbouncer.settings.socket
    why: "the folder of PgBouncer's Unix socket (`unix_socket_dir`)"
  config:
    type: path
    default: /etc/pgbouncer/pgbouncer.ini
    found: found.pgbouncer.settings.config
    why: "PgBouncer's configuration file. After a switchover, Muster changes the host of each database there that names the old leader"
  folder:
    type: path
    default: ""
    decidedBy: host
    found: found.pgbouncer.folder
    why: "PgBouncer's working directory, if it is not /"
  program:
    type: path
    default: /usr/sbin/pgbouncer
    decidedBy: host
    found: found.pgbouncer.program
    why: "the path of pgbouncer, with which Muster checks the configuration before a switchover"
  agent:
    type: path
    default: /usr/bin/muster-agent
    decidedBy: host
    why: "the path of muster-agent, which sends the commands to PgBouncer's admin console"
  pauseLimit:
    type: duration
    default: 30s
    why: "the longest time for which clients are paused. A timer on PgBouncer's host ends each pause within it"
  leaderBackends:
    type: text
    pattern: &list "[A-Za-z0-9._:,-]*"
    default: ""
    why: "the databases that must point to the leader. The controller sets this option"
  nodeAddresses:
    type: text
    pattern: *list
    default: ""
    why: "the addresses of the cluster's nodes. The controller sets this option"

endpoints:
  console: { run: ["{agent}", call, pgbouncer, "{user}", "{socket}", "{port}"] }

actions:
  pause:
    endpoint: console
    run: [pause, "{backends}", "{seconds}", "{agent}"]
    parameters:
      backends: &names { pattern: "[A-Za-z0-9._,-]+", why: "databases, separated by commas" }
      seconds: { pattern: "[0-9]{1,5}", why: "the limit of the pause" }
  resume: { endpoint: console, run: [resume, "{backends}"], parameters: { backends: *names } }
  route:
    endpoint: console
    run: [route, "{backends}", "{address}", "{config}", "{folder}", "{paused}"]
    parameters:
      backends: *names
      address: { pattern: "[A-Za-z0-9:][A-Za-z0-9._:-]*", why: "the leader's address" }
      paused: { pattern: *list, why: "databases that are resumed with the reload" }

probes:
  state: { endpoint: console, user: "{user}", run: [state, "{leaderBackends}"], format: json, within: 10s, every: 2s }
  setup:
    endpoint: console
    user: "{user}"
    run: [obstacles, "{leaderBackends}", "{nodeAddresses}", "{config}", "{folder}", "{program}"]
    format: json
    within: 15s
    every: 5s

conditions: {}
procedures: {}

proxy:
  servers: state.servers
  obstacles: setup.obstacles
  pauseLimit: "{pauseLimit}"
