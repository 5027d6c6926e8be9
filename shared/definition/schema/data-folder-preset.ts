/**
 * The preset `data-folder`: rules that keep a node from starting without its data. They read the definition's probe `stored`, which is of
 * the kind `needs` and has `data`. Like every preset, it may not change once it is released.
 */

const BEFORE_START = {
  verbs: ["start", "restart", "roll"],
  about: "starting",
  checkedWhen: "its data folder can be read",
  byHand: "the node's files, on the volume that had them before the stop",
};
const HAS_DATA = "stored.data.present || stored.data.mountedByStart";
const PEER_HAS_DATA = "peers.exists(p, has(p.stored) && has(p.stored.data) && p.stored.data.present)";
const EMPTY_FOLDER = {
  ...BEFORE_START,
  says: '"has no data in " + stored.data.path + (has(baseline.data) ? ", and had data when Muster last stopped it" : ", although other nodes have data")',
  passesWhen:
    "its volume is mounted. If the disk was replaced or the node is new, an override starts it on the empty folder",
};

export const DATA_FOLDER = {
  options: {},
  probes: { stored: { verbs: ["start", "stop", "restart", "roll", "drain", "return"] } },
  baseline: { data: "stored.data" },
  rules: {
    // A crash leaves no record, so then the other nodes show that there should be data.
    "data-missing": {
      ...EMPTY_FOLDER,
      passes: `${HAS_DATA} || !(has(baseline.data) ? baseline.data.present : ${PEER_HAS_DATA})`,
    },
    // For a product whose healthy nodes may have an empty folder.
    "data-vanished": { ...EMPTY_FOLDER, passes: `!has(baseline.data) || !baseline.data.present || ${HAS_DATA}` },
    // The folder under a mount point may hold an older copy, or the database that the package created.
    "volume-missing": {
      ...BEFORE_START,
      passes: [
        '!has(baseline.data) || baseline.data.volume == "/" || baseline.data.path != stored.data.path || stored.data.mountedByStart',
        '!baseline.data.volume.startsWith(stored.data.volume == "/" ? "/" : stored.data.volume + "/")',
      ].join(" || "),
      says: '"had its data on the volume at " + baseline.data.volume + " when Muster last stopped it, and now " + stored.data.path + " is on the volume at " + stored.data.volume',
      passesWhen:
        "that volume is mounted again; stop the node first if it runs. If the data was moved on purpose, override this rule",
    },
  },
};
