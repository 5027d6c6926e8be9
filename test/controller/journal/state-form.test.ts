/**
 * Snapshots hold the folded state, and a controller of another version may read them. So the form of the state belongs to
 * `SNAPSHOT_VERSION`: whoever changes the one raises the other. Then UPDATE_GOLDEN=1 writes the new form.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { SNAPSHOT_VERSION } from "../../../controller/journal/snapshots/snapshot.ts";
import { encodeState } from "../../../controller/store/event-store.ts";
import { applyEvent, emptyState } from "../../../controller/store/projection.ts";
import { silentLogger } from "../../../shared/log.ts";
import { finishedRuns } from "../../support/finished-runs.ts";

const GOLDEN = fileURLToPath(new URL("state-form.txt", import.meta.url));

test("the form of the state is the one that belongs to the version of snapshots", async () => {
  const state = emptyState();
  const eventsOf = await finishedRuns();
  const ask = { who: "ann", reason: "", ticket: "", onPause: "ask", verb: "stop", steps: [], options: {} };
  applyEvent(state, "order.1", 1, { type: "order-created", atMs: 1, job: "order.1", ...ask }, silentLogger());
  const told = {
    type: "notified",
    ignorable: true,
    atMs: 1,
    receiver: "chat",
    notice: "bi.1/ended",
    event: "finished",
  };
  applyEvent(state, "bi.notified", 1, { ...told, over: false }, silentLogger());
  const problems = [{ reason: "agent-silent", name: "", subjects: ["e1"] }];
  const muted = { type: "problems-muted", ignorable: true, atMs: 1, untilMs: 2, who: "ann", why: "", problems };
  applyEvent(state, "bi.mutes", 1, muted, silentLogger());
  const wants = { ...ask, kind: "run", clusters: ["bi"], options: { overrides: [], without: [], leader: null } };
  const asked = { type: "approval-asked", id: "p", atMs: 1, untilMs: 2, wants };
  applyEvent(state, "bi.approvals", 1, asked, silentLogger());
  const sides = ["e1", "e2"].map((name) => [{ name, host: name, port: 5432, roles: ["engine"] }]);
  const rivals = { type: "rivals-seen", atMs: 1, rivals: sides.slice(1), kept: sides[0] };
  applyEvent(state, "bi.facts", 1, rivals, silentLogger());
  const hold = { id: "bi.0/boot/e1/reboot/1", product: "atscale", node: sides[0]?.[0] };
  applyEvent(state, "bi.facts", 2, { type: "holds-compared", atMs: 1, ended: [hold] }, silentLogger());
  for (const [i, event] of eventsOf(1).entries()) applyEvent(state, "bi.1", i + 1, event, silentLogger());
  const forms = new Set<string>();
  collect(JSON.parse(JSON.stringify(encodeState(state))), "state", forms);
  const text = `version ${SNAPSHOT_VERSION}\n${[...forms].toSorted().join("\n")}\n`;
  if (process.env.UPDATE_GOLDEN === "1") writeFileSync(GOLDEN, text);
  expect(text, "raise SNAPSHOT_VERSION, then UPDATE_GOLDEN=1").toBe(readFileSync(GOLDEN, "utf8"));
});

/** Each place with its type. Names that come from clusters and plans are one place. */
function collect(value: unknown, place: string, forms: Set<string>): void {
  if (Array.isArray(value)) for (const one of value) collect(one, `${place}[]`, forms);
  else if (typeof value === "object" && value !== null)
    for (const [key, one] of Object.entries(value))
      collect(one, `${place}.${/^(bi$|bi\.|order\.|[ceq]\d$)/.test(key) ? "NAME" : key}`, forms);
  else forms.add(`${place}: ${value === null ? "null" : typeof value}`);
}
