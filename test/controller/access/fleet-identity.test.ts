/** A fleet's authority, tokens and members, with real certificates, judged by Node's own reading of them. */
import { generateKeyPairSync, X509Certificate } from "node:crypto";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, describe, expect, test } from "vitest";
import { FleetIdentity } from "../../../controller/access/fleet-identity.ts";
import { GOOD_FOR_MS, Invitations } from "../../../controller/access/invitations.ts";
import { admit, memberOf, rightsOf } from "../../../controller/access/members.ts";
import { UPS_ACTOR } from "../../../controller/store/ups-state.ts";
import { keyFingerprint } from "../../../shared/identity/caller.ts";
import { Certificates } from "../../../shared/identity/certificates.ts";
import { authorityHash, parseToken } from "../../../shared/identity/join-token.ts";
import { joinedFiles } from "../../../shared/identity/own-certificates.ts";
import { createTemporaryFolder } from "../../support/temporary-folder.ts";

const NOW = Date.UTC(2026, 0, 1);
let state: string;
let fleet: FleetIdentity;
beforeEach(async () => {
  state = createTemporaryFolder();
  fleet = new FleetIdentity(state);
  await fleet.create("db-admin", NOW);
});

const host = { kind: "agent", name: "bi-03", role: null, clusters: null, who: "root" } as const;
const publicKey = () =>
  generateKeyPairSync("ec", { namedCurve: "P-256" }).publicKey.export({ type: "spki", format: "der" });
const refused = { code: "not-allowed" };

test("the first start makes a certificate that names the controller and never expires, and later starts keep it", async () => {
  const { identity } = new Certificates(joinedFiles(state));
  expect(identity).toMatchObject({ kind: "controller", name: "db-admin" });
  const file = joinedFiles(state).cert;
  const before = readFileSync(file, "utf8");
  const certificate = new X509Certificate(before);
  expect([certificate.validFromDate.getUTCFullYear(), certificate.validToDate.getUTCFullYear()]).toEqual([1970, 9999]);
  await new FleetIdentity(state).create("db-admin", NOW);
  expect(readFileSync(file, "utf8")).toBe(before);
  for (const name of readdirSync(join(state, "identity"), { withFileTypes: true }))
    if (name.isFile()) expect(statSync(join(state, "identity", name.name)).mode & 0o077, name.name).toBe(0);
});

test("a token is good once, for its host, for 15 minutes", async () => {
  const { secret, authority } = parseToken(fleet.invite(host, NOW).token);
  expect(authority).toBe(authorityHash(new X509Certificate(readFileSync(joinedFiles(state).ca))));
  const joining = { secret, kind: "agent", name: "bi-03", publicKey: publicKey() } as const;
  await expect(fleet.join({ ...joining, name: "bi-04" }, NOW)).rejects.toMatchObject(refused);
  await expect(fleet.join({ ...joining, kind: "controller" }, NOW)).rejects.toMatchObject(refused);
  await expect(fleet.join(joining, NOW + GOOD_FOR_MS + 1)).rejects.toMatchObject(refused);
  const { certificate, authorityKey } = await fleet.join(joining, NOW + GOOD_FOR_MS);
  expect(authorityKey).toBe("");
  const issued = new X509Certificate(certificate);
  expect(issued.subjectAltName).toMatch(/^URI:muster:\/\/[0-9a-f]{12}\/agent\/bi-03, DNS:[0-9a-f]{40}\.key\.muster$/);
  expect(issued.verify(new X509Certificate(readFileSync(joinedFiles(state).ca)).publicKey)).toBe(true);
  await expect(fleet.join(joining, NOW)).rejects.toMatchObject(refused);
});

test("of several callers with one token only one joins", async () => {
  const { secret } = parseToken(fleet.invite(host, NOW).token);
  const joins = Array.from({ length: 5 }, () =>
    fleet.join({ secret, kind: "agent", name: "bi-03", publicKey: publicKey() }, NOW),
  );
  const ended = await Promise.allSettled(joins);
  expect(ended.filter(({ status }) => status === "fulfilled")).toHaveLength(1);
});

test("a person has the role of the invitation until removed, and a new key replaces the old one", async () => {
  const join = async () => {
    const { token } = fleet.invite(
      { ...host, kind: "user", name: "ann", role: "operator", clusters: ["bi-prod"] },
      NOW,
    );
    const { secret } = parseToken(token);
    const { certificate } = await fleet.join({ secret, kind: "user", name: "ann", publicKey: publicKey() }, NOW);
    return keyFingerprint(certificate);
  };
  const ann = { fleet: "x", kind: "user", name: "ann" } as const;
  const first = await join();
  const second = await join();
  expect(rightsOf(fleet.members.all, ann, first)).toBeNull();
  expect(rightsOf(fleet.members.all, ann, second)).toEqual({ role: "operator", clusters: ["bi-prod"] });
  fleet.remove("user", "ann", "root", NOW);
  expect(rightsOf(fleet.members.all, ann, second)).toBeNull();
  expect(rightsOf(new FleetIdentity(state).members.all, ann, second)).toBeNull();
  const third = await join();
  expect([first, second, third].map((key) => memberOf(fleet.members.all, ann, key) !== null)).toEqual([
    false,
    false,
    true,
  ]);
});

describe.each(["Muster's own", "the operator's"])("with %s authority, an admin of some clusters", (authority) => {
  const viewer = { kind: "user", role: "viewer", clusters: ["shop"], who: "cadm" } as const;
  const byRoot = { who: "root", atMs: NOW };
  beforeEach(() => {
    if (authority === "the operator's")
      fleet = new FleetIdentity(state, { fleet: "f", kind: "controller", name: "db-admin" });
    const { all } = fleet.members;
    fleet.members.merge([
      admit(all, { kind: "user", name: "adm" }, null, { role: "admin", clusters: null }, byRoot),
      admit(all, { kind: "user", name: "cadm" }, null, { role: "admin", clusters: ["shop"] }, byRoot),
      admit(all, { kind: "user", name: "gone" }, null, { role: "operator", clusters: null }, byRoot),
      admit(all, { kind: "agent", name: "bi-03" }, null, null, byRoot),
    ]);
    fleet.remove("user", "gone", "root", NOW);
    fleet.invite({ ...viewer, name: "invited", who: "adm" }, NOW);
  });

  test.each(["adm", "Adm ", "cadm", "gone", "invited", "bi-03", "db-admin", "root", "root@db-admin", UPS_ACTOR])(
    'cannot give out the name "%s"',
    (name) => {
      const before = [fleet.members.all, fleet.listTokens(NOW)];
      expect(() => fleet.invite({ ...viewer, name }, NOW)).toThrow(expect.objectContaining(refused));
      expect([fleet.members.all, fleet.listTokens(NOW)]).toEqual(before);
    },
  );

  test("adds a new name, and an admin of all clusters an existing one", () => {
    for (const about of [{ name: "new" }, { name: "cadm", who: "adm" }]) {
      const { token, identity } = fleet.invite({ ...viewer, ...about }, NOW);
      expect(token || identity).not.toBe("");
    }
  });

  if (authority === "the operator's") return;
  const redeem = (secret: string) => fleet.join({ secret, kind: "user", name: "", publicKey: publicKey() }, NOW);

  test("loses a token to a later one of the fleet's admin for that name", async () => {
    const early = parseToken(fleet.invite({ ...viewer, name: "new" }, NOW).token);
    const late = parseToken(fleet.invite({ ...viewer, name: "new", role: "admin", who: "adm" }, NOW).token);
    await expect(redeem(early.secret)).rejects.toMatchObject(refused);
    await redeem(late.secret);
    expect(fleet.members.all.get("user/new")?.role).toBe("admin");
  });

  test("replaces nobody with a token that an earlier version made", async () => {
    const tokens = new Invitations(join(state, "identity", "invitations"));
    const { secret } = tokens.create((untilMs) => ({ ...viewer, name: "adm", untilMs }), NOW);
    await expect(redeem(secret)).rejects.toMatchObject(refused);
    expect(fleet.members.all.get("user/adm")).toMatchObject({ role: "admin", clusters: null, version: 1 });
  });
});

function inviteHosts(count: number) {
  const { secret } = parseToken(fleet.inviteHosts({ pattern: "db-*", count, expires: "1h", who: "root" }, NOW).token);
  return (name: string, more = {}, atMs = NOW) =>
    fleet.join({ secret, kind: "agent", name, publicKey: publicKey(), ...more }, atMs);
}

test("a token for many hosts admits only agents of its pattern, within its time and count, until it is withdrawn", async () => {
  const joinAs = inviteHosts(2);
  for (const name of ["web-1", "xdb-1", "db-1/../x", "db-*"])
    await expect(joinAs(name)).rejects.toThrow("hosts named db-*");
  for (const kind of ["controller", "user"]) await expect(joinAs("db-1", { kind })).rejects.toMatchObject(refused);
  await expect(joinAs("db-1", {}, NOW + 3_600_001)).rejects.toThrow("too old");
  for (const name of ["db-1", "db-2"]) expect(await joinAs(name)).toMatchObject({ name, authorityKey: "" });
  fleet = new FleetIdentity(state);
  await expect(joinAs("db-3")).rejects.toThrow("all of its 2 hosts");
  const joinWithAnother = inviteHosts(2);
  fleet.withdrawTokens("db-*", { who: "root", atMs: NOW });
  await expect(joinWithAnother("db-3")).rejects.toThrow("is unknown");
});

test("it takes over no name, and a repeated join changes nothing", async () => {
  const joinAs = inviteHosts(9);
  const same = { publicKey: publicKey() };
  expect(await Promise.allSettled([joinAs("db-a", same), joinAs("db-a")])).toMatchObject([
    { status: "fulfilled" },
    { status: "rejected" },
  ]);
  const before = [structuredClone(fleet.members.all), fleet.listTokens(NOW)];
  await joinAs("db-a", same);
  expect([fleet.members.all, fleet.listTokens(NOW)]).toEqual(before);
  await expect(joinAs("db-b", same)).rejects.toMatchObject(refused);
  fleet.remove("agent", "db-a", "root", NOW);
  await expect(joinAs("db-a", same)).rejects.toThrow("cannot take over");
  await expect(inviteHosts(1)("db-A")).rejects.toThrow("cannot take over");
});

test("a spare token of a new host admits no second key", async () => {
  const [spare = "", used = ""] = [1, 2].map(() => parseToken(fleet.invite(host, Date.now()).token).secret);
  await fleet.join({ ...host, secret: used, publicKey: publicKey() }, Date.now());
  await expect(fleet.join({ ...host, secret: spare, publicKey: publicKey() }, Date.now())).rejects.toThrow(
    "has joined since",
  );
});

test("a malformed key spends no token", async () => {
  const { secret } = parseToken(fleet.invite(host, NOW).token);
  await expect(fleet.join({ ...host, secret, publicKey: Buffer.from("no key") }, NOW)).rejects.toThrow("not used");
  expect(await fleet.join({ ...host, secret, publicKey: publicKey() }, NOW)).toMatchObject({ name: "bi-03" });
});
