# PgBouncer in front of PostgreSQL. It is named under `proxies` in the cluster's file, with its databases as `leaderBackends`.
# Its own user may use the console at the Unix socket without a password, so it needs no login for Muster.
format: 2
product: pgbouncer
title: PgBouncer
source: pgbouncer.org/usage.html

roles:
  proxy: { title: Proxy }

servers:
  pgbouncer: { named: [pgbouncer], settings: { config: [operand] }, script: find.sh }

options:
  unit: { type: text, pattern: "[A-Za-z0-9][A-Za-z0-9._@-]*", default: pgbouncer, why: "its service" }
  user: { type: user, default: postgres, decidedBy: host, found: found.pgbouncer.user, why: "runs PgBouncer" }
  port: { type: port, default: 6432, found: int(found.pgbouncer.settings.port), why: "listen_port" }
  socket: { type: path, default: /var/run/postgresql, found: found.pgbouncer.settings.socket, why: "unix_socket_dir" }
  config:
    type: path
    default: /etc/pgbouncer/pgbouncer.ini
    found: found.pgbouncer.settings.config
    why: "a database that names the leader's host is changed there after a switchover"
  agent: { type: path, default: /usr/bin/muster-agent, decidedBy: host, why: "sends the console's commands" }
  pauseLimit: { type: duration, default: 30s, why: "a timer on its host ends each pause within this time" }

endpoints:
  console: { script: pgbouncer.sh, run: ["{agent}", "{user}", "{socket}", "{port}"] }

actions:
  pause:
    endpoint: console
    run: [pause, "{backends}", "{seconds}"]
    parameters:
      backends: &names { pattern: "[A-Za-z0-9._,-]+", why: "databases, separated by commas" }
      seconds: { pattern: "[0-9]{1,5}", why: "the limit of the pause" }
  resume: { endpoint: console, run: [resume, "{backends}"], parameters: { backends: *names } }
  route:
    endpoint: console
    user: "{user}"
    run: [route, "{backends}", "{address}", "{config}"]
    parameters:
      backends: *names
      address: { pattern: "[A-Za-z0-9:][A-Za-z0-9._:-]*", why: "of the leader" }

probes:
  state: { endpoint: console, user: "{user}", run: [state], format: json, within: 10s, every: 2s }

values:
  setting: state.results[1].map(s, [s.key, s.value])
  databases: state.results[0].filter(d, d.name != "pgbouncer")

conditions: {}
procedures: {}

proxy:
  servers:
    let:
      host: 'd.host == null ? "localhost" : d.host'
      mode: 'd.pool_mode == null ? @setting.filter(s, s[0] == "pool_mode")[0][1] : d.pool_mode'
      cannotPause:
        cases:
          - {
              when: '@mode == "session"',
              then: '"it pools sessions, and a pause would wait for every client to disconnect"',
            }
          - when: '@setting.exists(s, s[0] == "so_reuseport" && s[1] != "0")'
            then: '"with so_reuseport its console reaches only one of its processes"'
        otherwise: '""'
    is: >-
      @databases.map(d, {"backend": d.name, "name": @host, "address": @host + ":" + string(int(d.port)), "health": "up",
      "paused": d.paused == 1.0, "cannotPause": @cannotPause})
  pauseLimit: "{pauseLimit}"
