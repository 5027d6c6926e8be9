/** A controller and agents of this version open the journal and ledgers that 9ecb3e5 left: see test/fixtures/released/README.md. */
import { readFileSync } from "node:fs";
import { brotliDecompressSync } from "node:zlib";
import { expect, test } from "vitest";
import { callAt, openSite, RECORDING, type Recording, showOrder } from "./order-site.ts";

const { wallMs, streams, disks }: Recording = JSON.parse(
  brotliDecompressSync(readFileSync(`${RECORDING}.json.br`)).toString(),
);
/** Text for people that is worded differently today. Everything else must be as it was recorded. */
const REWORDED: [string, string][] = [
  ["Still under way:", "Still running:"],
  ["TOOK  WHERE", "TOOK  DETAIL"],
  ["leave it paused; checks continue", "leave it paused"],
  ["cut the power of h4", "retry the power-off of h4 by cutting its power"],
  ["leave it here", "end the job here"],
  ["host to go off", "host to power off"],
  ["wait as long again", "wait again, with the same timeout"],
  ["it is left as it is", "it may stay on, and whatever runs there crashes if its power is cut"],
  ["go on without", "continue without"],
  ["No further cluster is touched. Still", "Nothing new is started. Still"],
  ["paused the order", "paused the job"],
  ["the order paused", "the job paused"],
  ["steps of an order", "steps of a job"],
];
const SCREENS = new Map(
  REWORDED.reduce((text, [old, now]) => text.replaceAll(old, now), readFileSync(`${RECORDING}.txt`, "utf8"))
    .split(/^### /m)
    .slice(1)
    .map((part) => [part.slice(0, part.indexOf("\n")), part.slice(part.indexOf("\n") + 1)]),
);

/** The release did not say that a stop had been undone. */
const dropUndoing = (text: string) =>
  text
    .replaceAll("SAFE TO POWER OFF", "Stopped")
    .replaceAll("until muster host return, or muster start", "until you resume, or return its host")
    .replace(
      /\. Since then: (started again by \w+\.\d+|\S+ is no longer drained|\S+ has started nodes on its hosts)/g,
      "",
    );
/** Of the options of a request, its log had only the deadline, the window and the overrides. */
const dropOptions = (text: string) =>
  text.replace(/;? (--(reboot \w+|job \w+|power-o(n|ff))|wholeSite=true)(?=[; ])/g, "");
/** The release counted a job's only cluster, put the costs of a choice in parentheses, and gave no state of a cluster at a pause. */
const dropLayout = (text: string) =>
  text
    .replace(/^(\w+) (1 cluster|\S+) · order/, "$1 · order")
    .replace(/ \w+: No node is seen up\./g, "")
    .replace(/[().]/g, "")
    .toLowerCase();
const unpad = (screen = "") => dropLayout(dropOptions(dropUndoing(screen.replace(/\s+/g, " "))));
const parse = (json = "") => JSON.parse(dropUndoing(json));

/** The simulated disk has written before its promise is returned, so agents find everything when they start. */
function openRecording() {
  const site = openSite();
  const { nats, hosts } = site.world.stage;
  site.world.setWall(wallMs);
  for (const [stream, messages] of Object.entries(streams)) {
    nats.ensure(stream, false);
    for (const [subject, message] of messages) nats.put(stream, subject, Buffer.from(message, "base64"));
  }
  for (const [name, { disk }] of hosts)
    for (const [path, content] of Object.entries(disks[name] ?? {}))
      void (content === null ? disk.makeFolder(path) : disk.create(path, Buffer.from(content, "base64")));
  return site;
}

test("a drain, a deadline, a power cut, a waiting window and a patch show the same screens", async () => {
  const { world, desk } = openRecording();
  // No agent answers, so nothing changes.
  for (const host of world.stage.hosts.values()) host.switchOff();
  const { runs } = await callAt(desk, wallMs, "ListOrders", {});
  expect(runs.find(({ id }) => id === "order.5")?.undone).toBe("started again by app.4");
  expect(parse(JSON.stringify(runs))).toMatchObject(parse(SCREENS.get("list")));
  expect(runs).toHaveLength(9);
  for (const { id } of runs) {
    const [screens, json] = (await showOrder(desk, wallMs, id)).split(/\n(?=\{)/);
    const [recorded, recordedJson] = (SCREENS.get(id) ?? "").split(/\n(?=\{)/);
    expect(unpad(screens)).toBe(unpad(recorded));
    // Later versions may add keys.
    expect(parse(json)).toMatchObject(parse(recordedJson));
  }
});

test("the paused patch finishes without patching a host twice, and the waiting restart begins in its window", async () => {
  const { world, desk } = openRecording();
  const stopping = world.run("db-h2", "stop");
  const ran: string[] = [];
  world.onCommand = (host, action, node) => /stop|start|patch/.test(action) && ran.push(`${action} ${node ?? host}`);
  await desk.call(() => stopping);
  const finish = async (order: string) => {
    const isOpen = () =>
      world.stage.leader?.office?.jobs.all().some(({ id, status }) => id === order && status.is !== "ended");
    await desk.until(() => isOpen() === false);
    return (await callAt(desk, wallMs, "GetOrder", { order })).verdict;
  };

  await callAt(desk, wallMs, "AskOrder", { order: "order.9", what: "resume", who: "ann" });
  expect(await finish("order.9")).toBe("3 of 3 hosts patched, 0 rebooted");
  expect(ran.splice(0)).toEqual([
    "start db-h2",
    ...["h3", "h1"].flatMap((host) => [`stop db-${host}`, `patch ${host}`, `start db-${host}`]),
  ]);

  world.setWall(Date.parse("2027-05-01T22:00Z"));
  expect(await finish("order.8")).toBe("Done in order: restart nightly");
  expect(ran).toEqual(["stop nightly-h6", "start nightly-h6"]);
});
