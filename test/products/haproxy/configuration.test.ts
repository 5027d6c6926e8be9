import { mkdirSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { parseConfiguration } from "../../../shared/products/haproxy/configuration.ts";
import { describeUnit, inspect } from "../../support/inspected-host.ts";
import { createTemporaryFolder } from "../../support/temporary-folder.ts";

/** Semicolons stand for line ends. */
const parse = (text: string, end = "\n") => parseConfiguration(text.replaceAll(";", end), { RUN: "/run" });

test.each([
  ["backend b; option httpchk; http-check send meth OPTIONS uri /primary", { serves: "leader" }],
  ["listen b; bind *:5001; option httpchk GET /replica?lag=1MB # not /primary", { serves: "any", port: "5001" }],
  ["listen b; option httpchk; server a a:5432 check port 8008", { serves: "leader" }],
  ["listen b; option httpchk; http-check send uri /replica; server a a:1 check port 8008", { serves: "any" }],
  ["listen b; option httpchk GET / HTTP/1.1; default-server port 8008", { serves: "leader" }],
  ["listen b; option httpchk; server a a:3306 check port 9200", { serves: "unclear" }],
  ["defaults; option httpchk /master; backend b", { serves: "leader" }],
  ["defaults; option httpchk /master; defaults; backend b", { serves: "any" }],
  ["defaults w; option httpchk /master; defaults r; backend b from w", { serves: "leader" }],
  ["defaults; option httpchk /master; backend b; option mysql-check", { serves: "any" }],
  ["backend b; server a a:1 track c/a; backend c; option httpchk /leader", { serves: "leader" }],
  ["backend b; option tcp-check; tcp-check expect string role:master", { serves: "leader" }],
  ["frontend f; default_backend b; bind 10.0.0.1:5000; backend b", { port: "5000" }],
  ["frontend f; bind :1,:2; acl w dst_port 2; use_backend b if w; backend b", { port: "2" }],
  ["backend b; stick on dst", { persistence: "" }],
  ["backend b; stick on dst table peers/t", { persistence: "a stick table of another section" }],
  ["backend b; use-server a if TRUE", { persistence: "a use-server rule" }],
])("%s", (text, backend) => {
  for (const end of ["\n", "\r\n"]) expect(parse(text, end).backends[0]).toMatchObject(backend);
});

test("the socket of level admin is preferred, and any other is better than none", () => {
  expect(parse('global; stats socket /r; stats socket "unix@$RUN/a" mode 600 level admin').socket).toBe("/run/a");
  expect(parse("global; stats socket :9999 level admin; stats socket /r").socket).toBe("/r");
});

test("every -f is read, also a folder", async () => {
  const folder = createTemporaryFolder();
  mkdirSync(`${folder}/conf.d`);
  writeFileSync(`${folder}/main.cfg`, "defaults\n option httpchk /primary");
  writeFileSync(`${folder}/conf.d/a.cfg`, "listen w\n bind :5000\nglobal\n stats socket /a level admin");
  writeFileSync(`${folder}/conf.d/a.cfg.old`, "listen old");
  const unit = describeUnit(["/usr/sbin/haproxy", "-f", `${folder}/main.cfg`, "-f", `${folder}/conf.d`]);
  expect(await inspect("haproxy/settings", unit, { pid: "0" })).toEqual({ socket: "/a", backends: "w,leader,5000" });
});
