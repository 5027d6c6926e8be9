/**
 * All messages over NATS, by the second word of their subject. The bus drops a message whose handler throws, so an error is a right answer.
 */
import { gzipSync } from "node:zlib";
import { lastUseSchema } from "../../../controller/access/last-use.ts";
import { memberSchema } from "../../../controller/access/member-list.ts";
import {
  emptyObservations,
  recordHeartbeat,
  recordObservation,
  recordPulse,
} from "../../../controller/cluster/observations/observation-store.ts";
import { decodeBody, parseSubject } from "../../../controller/journal/journal-entry.ts";
import { parseSnapshot } from "../../../controller/journal/snapshots/snapshot.ts";
import { decodeBatch } from "../../../controller/runtime/history/history-batch.ts";
import { decodeObservation } from "../../../shared/state/observation.ts";
import { pulsingHost } from "../../../shared/subjects.ts";
import { agentHeartbeatCodec, controllerHeartbeatCodec } from "../../../shared/wire/codecs.ts";
import { loadProto } from "../../../shared/wire/load-proto.ts";
import { hostileMessages } from "../hostile-message.ts";
import { hostileTexts } from "../hostile-text.ts";
import type { Target, Targets } from "../target.ts";

const proto = loadProto("muster/state/v1/state.proto");
const EVENT = '{"by":{"instance":"a","epoch":1},"event":{"type":"run-created"}}';

const SNAPSHOT = JSON.stringify({
  ...{ version: 1, journal: "j", until: { sequence: 3, log: "a.1", n: 2, hash: "h" }, waiting: [] },
  ...{ heads: { "a.1": 2 }, newest: { a: 1 }, open: ["a.1"], state: {} },
});

const BATCH = JSON.stringify({
  ...{ version: 1, journal: "j", epoch: 1, number: 1, marks: [["leader/a", "a-1"]] },
  events: [{ id: "a", kind: "reboot", text: "a-1 rebooted", beganMs: 1, changedMs: 1 }],
});

const store = emptyObservations();
const received = { receivedAt: 1, retained: false };

export const messages: Targets = {
  state: ofType("Observation", (bytes) =>
    recordObservation(store, { observation: decodeObservation(bytes), size: bytes.length, ...received }),
  ),
  agent: ofType("AgentBeat", (bytes) =>
    recordHeartbeat(store, { heartbeat: agentHeartbeatCodec.decode(bytes), ...received }),
  ),
  beat: ofType("ControllerBeat", (bytes) => controllerHeartbeatCodec.decode(bytes)),
  history: ofText(BATCH, (text) => [decodeBatch(Buffer.from(text)), decodeBatch(gzipSync(text))]),
  journal: ofText(EVENT, (text) => [decodeBody(text), parseSubject(`muster.journal.${text}`)]),
  "last-use": ofText('[["user/ann",1],["token/deploy",2]]', (text) => lastUseSchema.parse(JSON.parse(text))),
  lease: ofText('{"journal":"j","epoch":1,"controller":"a","address":"b"}', (text) => JSON.parse(text)),
  member: ofText('{"kind":"user","name":"a","keys":[],"version":1}', (text) => memberSchema.parse(JSON.parse(text))),
  // Only its subject is read.
  pulse: (seed, length) => {
    for (const text of hostileTexts(["bi-03%2eexample"], length, seed, 1))
      tolerate(() => recordPulse(store, pulsingHost(`muster.pulse.${text}`), 1));
  },
  snapshot: ofText(SNAPSHOT, parseSnapshot),
  // An agent answers without a look at the body.
  "who-is-there": () => {},
};

/** Once as it is, and once with damaged bytes. */
function ofType(name: string, read: (bytes: Buffer) => unknown): Target {
  const type = proto.lookupType(`muster.state.v1.${name}`);
  return (seed) => {
    for (const message of hostileMessages(type, seed, 5)) {
      const bytes = Buffer.from(type.encode(type.fromObject(message)).finish());
      tolerate(() => read(bytes));
      for (let at = seed % 7; at < bytes.length; at += 1 + Math.floor(bytes.length / 10)) bytes[at] = seed % 256;
      tolerate(() => read(bytes));
    }
  };
}

function ofText(sample: string, read: (text: string) => unknown): Target {
  return (seed, length) => {
    for (const text of hostileTexts([sample], length, seed, 1)) tolerate(() => read(text));
  };
}

function tolerate(work: () => unknown): void {
  try {
    work();
  } catch {}
}
