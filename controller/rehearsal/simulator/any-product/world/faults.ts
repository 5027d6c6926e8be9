/**
 * What can go wrong in a simulated cluster of any product.
 */
export const faults: Readonly<Record<string, string>> = {
  "command-fails": "its commands exit 1 and change nothing",
  "never-reaches": "its commands exit 0, and their goal is never reached",
  "crashes-later": "a server that starts from now on crashes after 30 s, and is back before any probe sees it down",
  silent: "no check answers once a command has begun on it",
  "takes-over": "becomes leader, or what else moves by itself, soon after the first command of the run",
  diverged: "takes a write of its own once it is down; only for products whose copies are sets",
  renamed: "once it is down, its configuration has another node's name. Started so, it takes writes beside the leader",
  "dead-host":
    "power loss: the node is stopped and nothing answers there. Cleared, the host is back with nothing started",
};
