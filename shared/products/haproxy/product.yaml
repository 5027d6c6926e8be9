# HAProxy in front of a cluster of any product. It is named under `proxies` in the cluster's file.
format: 2
product: haproxy
title: HAProxy
source: docs.haproxy.org, Management Guide, Unix Socket commands

roles:
  proxy: { title: Proxy }

servers:
  haproxy: { named: [haproxy], settings: { config: [-f] }, inspect: haproxy/settings }

options:
  unit: { type: text, pattern: "[A-Za-z0-9][A-Za-z0-9._@-]*", default: haproxy, why: "the systemd unit of HAProxy" }
  user:
    type: text
    pattern: "[a-z_][a-z0-9_-]*"
    default: ""
    decidedBy: host
    found: found.haproxy.unitUser
    why: "the account as which the agent uses the stats socket; if not set, the agent's own user"
  socket:
    type: path
    default: /run/haproxy/admin.sock
    decidedBy: host
    found: found.haproxy.settings.socket
    why: "the path of a stats socket with level admin"
  agent:
    type: path
    default: /usr/bin/muster-agent
    decidedBy: host
    why: "the path of muster-agent, which sends the commands to the stats socket"
  drainWithin: { type: duration, default: 10s, why: "how long a stop waits for the node's connections to end" }

endpoints:
  socket: { user: "{optional_user}", run: ["{agent}", call, haproxy, "{socket}"] }

actions:
  drain:
    endpoint: socket
    run: [drain, "{servers}"]
    parameters:
      servers: &servers { pattern: "[A-Za-z0-9._:/,-]*", why: "BACKEND/SERVER, separated by commas" }
  undrain: { endpoint: socket, run: [undrain, "{servers}"], parameters: { servers: *servers } }
  # Its own checks take 4 to 6 s to see a new leader.
  route: { endpoint: socket, run: [route, "{from}", "{to}"], parameters: { from: *servers, to: *servers } }

probes:
  state:
    inspect: { name: haproxy/state, user: "{user}", with: { socket: "{socket}" } }
    within: 5s
    every: 250ms
  setup:
    inspect: { name: haproxy/obstacles, user: "{user}", with: { socket: "{socket}" } }
    within: 10s
    every: 5s

conditions: {}
procedures: {}

proxy:
  servers: state.servers
  obstacles: setup.obstacles
  drainWithin: "{drainWithin}"
  backends: >-
    found.haproxy.settings.backends.split(" ").map(b, b.split(",")).map(b,
    {"name": b[0], "forLeader": b[1] == "unclear" ? dyn(null) : dyn(b[1] == "leader"), "port": b[2]})
