import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";
import { readDefinition } from "../../../../shared/definition/load-definition.ts";
import { type FailureCode, ProbeError } from "../../../../shared/state/failure-code.ts";
import { surveySite } from "../../../support/surveyed-site.ts";

function define(ask: object, presets = ["tls", "access"]) {
  const written = {
    ...{ format: 2, product: "toy", title: "Toy", source: "none", presets, roles: { member: { title: "Member" } } },
    options: { passwordFile: { type: "path", default: "/etc/toy.password", decidedBy: "host", why: "." } },
    values: { system: "1" },
    actions: { "soft-restart": { run: ["/bin/true"] }, "allow-restart": { run: ["/bin/true"], takesDown: false } },
    probes: { "own-status": { run: ["/bin/true"], format: "json" } },
    conditions: { up: { says: "up", all: [{ that: "true" }] } },
    procedures: {},
    discovery: { asks: [ask] },
  };
  return readDefinition("toy.yaml", JSON.stringify(written, null, 1));
}

const listAsks = (ask: object, code: FailureCode = "secret-missing") =>
  surveySite(define(ask), { a: { probes: { "own-status": new ProbeError("tlsCa, password", code) } } }).seenServers[0]
    ?.asks;
const LOGIN = { for: "login", probe: "own-status" };

test("the code decides what is asked for, whatever the reason says", () => {
  const tls = { ...LOGIN, for: "tls" };
  expect(listAsks(tls, "tls-ca")).toMatchObject([{ pins: { tlsCa: "/etc/muster/toy-ca.pem" } }]);
  expect(listAsks(tls, "login-refused")).toEqual([]);
  expect(listAsks(LOGIN, "timeout")).toEqual([]);
  expect(listAsks(LOGIN)).toMatchObject([{ each: "(umask 077; set -C; echo 'PASSWORD' >/etc/toy.password)" }]);
  expect(listAsks(LOGIN, "login-refused")).toMatchObject([{ each: "" }]);
});

test("an @ in a sentence or a template is text", () => {
  expect(listAsks({ ...LOGIN, says: "Call it muster@system", once: ["add muster@system"] })).toMatchObject([
    { says: expect.stringContaining("Call it muster@system."), once: "add muster@system" },
  ]);
});

test("a list reaches the program word for word, and a single value that needs quotes leaves the command out", () => {
  const print = (value: unknown) =>
    listAsks({ ...LOGIN, given: { value: JSON.stringify(value) }, once: ["printf '<%s>' {value}"] })?.[0]?.once ?? "?";
  const command = print(["a b", "it's", "$HOME", "", 7000]);
  expect(execFileSync("sh", ["-c", command], { encoding: "utf8" })).toBe("<a b><it's><$HOME><><7000>");
  expect([print("a b"), print(["a\nb"])]).toEqual(["", ""]);
});

test("mistakes in an ask are named when the definition is loaded", () => {
  expect(() => define(LOGIN, [])).toThrow("needs the preset access");
  expect(() => define({ ...LOGIN, probe: "status" })).toThrow('there is no probe "status"');
  expect(() => define({ ...LOGIN, once: ["add {who}"] })).toThrow('there is no option "who"');
  expect(() => define({ for: "login" })).toThrow("when");
});

test("an action with restart in its name takes its node down, unless it says otherwise", () => {
  expect(Object.values(define(LOGIN).actions).map(({ takesDown }) => takesDown)).toEqual([true, false]);
});
