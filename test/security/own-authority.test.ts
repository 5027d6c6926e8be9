/**
 * A fleet whose certificates an authority of the operator's own issues: real processes, real TLS, a real nats-server.
 *
 * @module-tag long
 */
import { afterAll, expect, test } from "vitest";
import { type Authority, makeAuthority } from "../support/certificates.ts";
import { TestFleet } from "./fleet.ts";

let authority: Authority | undefined;
let fleet: TestFleet | undefined;
afterAll(async () => {
  await fleet?.remove();
  await authority?.[Symbol.asyncDispose]();
});

test("names belong as soon as an admin says so, and not any more when one removes them", async () => {
  authority = await makeAuthority();
  fleet = await TestFleet.create(["h1"], authority);
  await fleet.enrol("user", "ann");
  await fleet.startNats();
  await fleet.startController();
  const root = fleet.root();
  const ann = fleet.as("ann");
  await expect(ann.call("GetStatus", { cluster: "" })).rejects.toMatchObject({ code: "not-allowed" });
  const person = await root.call("Invite", { kind: "user", name: "ann", role: "operator", who: "root" });
  expect(person).toMatchObject({ token: "", identity: "muster://test/user/ann" });
  await root.call("Invite", { kind: "agent", name: "h1", who: "root" });
  await fleet.startAgent("h1");
  await fleet.run(ann, "stop");
  await root.call("RemoveMember", { kind: "user", name: "ann", who: "root" });
  await expect(ann.call("GetStatus", { cluster: "" })).rejects.toMatchObject({ code: "not-allowed" });
});
