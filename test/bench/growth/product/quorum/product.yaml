# A product with every verb and no prescribed wait, so that a benchmark can run its procedures to their end. Its agents are simulated.
product: quorum
format: 2
title: Quorum
source: test/bench/growth

roles:
  member: { min: 1, title: Member }

actions:
  stop: { run: ["true"], goal: stopped }
  start: { run: ["true"], goal: up }

probes:
  state: { http: "http://127.0.0.1:1/{node}" }

conditions:
  up:
    says: it answers
    all: [{ that: state.status == 200, says: '"up"', else: '"not up"' }]
  stopped:
    says: it does not answer
    all: [{ that: state.status == 404, says: '"stopped"', else: '"not stopped"' }]

requirements:
  majority-left:
    of: { roles: [member] }
    show: up
    enough: majority
    self: down
    says: a majority up without it
    passesWhen: enough other members are up
  others-up:
    of: { roles: [member] }
    show: up
    waits: 1m
    says: every other member up
    passesWhen: the others are up

procedures:
  stop:
    phases: [{ phase: Stop, do: stop, mode: parallel, within: 5m, why: "all together" }]
  start:
    phases: [{ phase: Start, do: start, mode: parallel, within: 5m, why: "all together" }]
  restart: { parts: [stop, start] }
  roll:
    each:
      on: all
      groups: { role: member, by: state.body, title: zone, warns: "A third of the nodes is down at once." }
    phases:
      - { phase: Stop, do: stop, requires: [majority-left, others-up], within: 5m, why: "the others serve" }
      - { phase: Start, do: start, within: 5m, why: "the next one waits for it" }
