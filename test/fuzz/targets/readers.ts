/** All parsers of programs' output, and of HTTP answers. */

import { readFileSync } from "node:fs";
import { parseDpkgSearch } from "../../../agent/packages/file-owners.ts";
import { countAptUpdates, findNewestKernel, listDnfUpdates } from "../../../agent/packages/inventory-parsers.ts";
import { convertToJson, encodeCommand, readReply } from "../../../agent/probes/kinds/op-msg.ts";
import { parseError, parseReading, parseVariable } from "../../../controller/jobs/power/ups/nut-protocol.ts";
import { findComplaint } from "../../../controller/runtime/agents/power-devices.ts";
import { formatSet, parseRangeSet, subtractSet } from "../../../shared/definition/conditions/range-set.ts";
import { tryOr } from "../../../shared/errors.ts";
import { confirmMembers, confirmServices } from "../../../shared/parsers/confirm-listing.ts";
import { pickErrors } from "../../../shared/parsers/error-lines.ts";
import { yieldOf } from "../../../shared/parsers/parser.ts";
import { parsers } from "../../../shared/parsers/registry.ts";
import { parseProviderOptions } from "../../../shared/products/galera/provider-options.ts";
import { dropRecovery } from "../../../shared/products/galera/start-script.ts";
import * as serverOptions from "../../../shared/products/mysql/server-options.ts";
import { listPorts, parseConf, parseTerms } from "../../../shared/products/rabbitmq/parsers/settings.ts";
import { parseDirectives } from "../../../shared/products/redis/parsers/directives.ts";
import { chooseMarks, parseLogTail } from "../../../shared/products/redis/parsers/log-tail.ts";
import { httpBody } from "../../../shared/state/http-body.ts";
import { hostileTexts } from "../hostile-text.ts";
import type { Target, Targets } from "../target.ts";
import { proxyReaders } from "./proxies.ts";

const fixture = (path: string) => readFileSync(new URL(`../../fixtures/${path}.out`, import.meta.url), "utf8");

const ROWS = '[{"Database": "a", "Role": "master", "State": "online", "sql": "select 1", "id": "7"}]';
const RULED = "+----+------+\n| MemSQL ID | Role |\n+----+------+\n| 0123456789 | Leaf |\n+----+------+\n";
/** Valid output by parser; the others get all of these. */
const SAMPLES: Readonly<Record<string, readonly string[]>> = {
  patronictl: ["list", "list-json", "list-yaml", "list-tsv"].map((name) => fixture(`patroni/01-healthy-${name}`)),
  supervisorctl: [fixture("atscale/service_control-status"), fixture("atscale/service_control-status-collapsed")],
  controldata: ["Database system identifier: 7\nDatabase cluster state: shut down\nLatest checkpoint location: 0/5\n"],
  "redis-server": [fixture("redis/redis-7.0-master"), fixture("redis/redis-7.0-replica")],
  "redis-sentinel": [fixture("redis/redis-7.0-sentinel")],
  "redis-disk": ["appendonly yes\nlog 9 1.5\nsnapshot 52 45 44 49 53 30 30 31 30 fa 01 61 c1 01 01 ff\nend\n"],
  number: ["12.5"],
  path: ["/var/lib/a"],
  "systemctl-show": [fixture("ocient/systemctl-show-quiescing"), "ActiveState=active\nTimeoutStopUSec=1h 30min\n"],
};
/** For each seed. */
const TEXTS = 4;
const COMMON = [ROWS, RULED, `{"rows": ${ROWS}}`, "Database\tRole\na\tmaster\n", '{"a": [1, {"b": "c"}]}', "A=b\n"];

/** Each of these once kept a parser busy for minutes or for good. */
const froze = (length: number): readonly string[] => [
  ...["a: x", "+", "", "2026-01-01 00:00:00 ", "a RUNNING"].map((begin) => `${begin}${" ".repeat(length)}é\u2028é`),
  "a BB\n".repeat(length / 5),
  `+-+\n${"|".repeat(length / 2)}\n${"|\n".repeat(length / 4)}+-+\n`,
  `| Member | Role | State${" ".repeat(length / 2)}|\n${"|a|||||\n".repeat(length / 16)}`,
  `| Member | Role | State |\n| a | b | c |\n${"||b|c|\n".repeat(length / 7)}`,
];

const ofParser = (name: string): Target => {
  const read = parsers[name];
  return (seed, length) => {
    const texts = hostileTexts(SAMPLES[name] ?? COMMON, length, seed, TEXTS);
    const outputs = [...texts, ...(seed === 1 ? froze(length) : [])].map((stdout) => ({ exit: 0, stdout, stderr: "" }));
    // An agent sends the result on as JSON.
    for (const raw of [...outputs, { exit: 1, stdout: "", stderr: texts[0] ?? "" }])
      JSON.stringify(read && yieldOf(read(raw)));
  };
};

export const readers: Targets = {
  ...Object.fromEntries(Object.keys(parsers).map((name) => [name, ofParser(name)])),
  "server-options": (seed, length) => {
    const samples = [
      "a:\n--loose-a-b=c d --skip-e\n",
      "Variables (--a)\nb\n--\nc-d  e\n",
      "0 [ERROR] [a] b",
      "A=`b`; c=$(d)",
      '{"a": {"b": {"Value": "c"}}}',
    ];
    for (const text of hostileTexts(samples, length, seed, TEXTS)) {
      serverOptions.parseOptions(serverOptions.parsePrintedDefaults(text));
      serverOptions.findUnknownOption(serverOptions.parseErrors(text));
      tryOr(() => serverOptions.parsePersisted("", text), {});
      for (const read of [serverOptions.parseHelpTable, parseProviderOptions, dropRecovery]) read(text);
    }
  },
  ...proxyReaders,
  inventory: (seed, length) => {
    const samples = [
      "1 upgraded, 0 newly installed, 0 to remove and 0 not upgraded.\nInst a [1] (2 b [all])\n 500 http://a b\n",
      "a.noarch 2-1 b\n",
    ];
    for (const text of [...hostileTexts(samples, length, seed, TEXTS), ...froze(length)]) {
      tryOr(() => countAptUpdates(text, `${samples[0]}${text}`), null);
      findNewestKernel([...listDnfUpdates(text), `6.${text}`, `6.${text}`]);
    }
  },
  upsd: (seed, length) =>
    hostileTexts(['VAR a b "FSD OB \\"LB\\""', "ERR DATA-STALE", "1200.50"], length, seed, TEXTS).map((line) => [
      parseError(line),
      parseVariable(line, "a", "b"),
      parseVariable(`VAR a b "${line}"`, "a", "b"),
      parseReading(`OB ${line}`, line, line),
    ]),
  "range-set": (seed, length) => {
    const gaps = `a${Array.from({ length: length / 10 }, (_, i) => `:${2 * i}`).join("")}`;
    const texts = hostileTexts(["a-1:1-5:8:tag:9007199254740993,\nb:2"], length / 2, seed, TEXTS);
    for (const set of [...texts, gaps].map(parseRangeSet)) if (set) formatSet(subtractSet(set, set));
  },
  errors: (seed, length) =>
    [...hostileTexts(["10:00 ERROR: a\n  b\nc.service: d\nuser a >b\n"], length, seed, TEXTS), ...froze(length)].map(
      (text) => pickErrors([{ source: "", text }]),
    ),
  "redis-conf": (seed, length) =>
    hostileTexts([`sentinel monitor "a\\x41" 'b\\'' 1\n`], length, seed, TEXTS).map((text) =>
      parseDirectives("", text),
    ),
  "redis-log": (seed, length) => {
    for (const text of hostileTexts(["#TS:1\r\n*2\r\n$3\r\nDEL\r\n$1\r\na\r\n"], length, seed, TEXTS))
      for (const isWholeFile of [true, false]) chooseMarks(parseLogTail(Buffer.from(text), isWholeFile).writes);
  },
  "dpkg-search": (seed, length) =>
    hostileTexts(["a:amd64, b: /usr/bin/a\ndiversion by c from: /usr/bin/a\n"], length, seed, TEXTS).map(
      parseDpkgSearch,
    ),
  "rabbitmq-conf": (seed, length) => {
    const samples = ["listeners.tcp.a = ::1:5 # b\n", '[{rabbit,[{tcp_listeners,[{"a",1},{{1,2,3,4},5}]}]}].'];
    for (const text of hostileTexts(samples, length, seed, TEXTS))
      listPorts(new Map([...parseConf(text), ...parseTerms(text)]), "tcp");
  },
  confirmations: (seed, length) => {
    const xml = "<struct><name>name</name><value><string>a</string></value></struct></methodResponse>";
    const json =
      '{"members": [{"name": "a", "host": "a", "port": 1, "role": "replica", "state": "running", "lag": 0}]}';
    for (const text of hostileTexts([xml, json], length, seed, TEXTS)) {
      confirmServices({ supervisor: "up", services: [{ name: "a", state: "RUNNING", pid: 2, detail: "" }] }, text);
      confirmMembers({ cluster: "a", systemId: null, paused: false, members: [] }, text);
    }
  },
  fence: (seed, length) =>
    hostileTexts(["2026-01-01 00:00:00,000 ERROR: Failed\n\n"], length, seed, TEXTS).map(findComplaint),
  // A probe turns every error into unknown.
  "op-msg": async (seed) => {
    const valid = encodeCommand(0, JSON.parse(fixture("mongodb/8.3.7-secondary-server")));
    for (let at = seed % 5; at < valid.length; at += 5)
      await readReply(0, [Buffer.from(valid).fill((seed * at) % 256, at, at + 1)].values())
        .then(convertToJson)
        .catch(() => {});
  },
  http: (seed, length) => JSON.stringify(hostileTexts(COMMON, length, seed, 1).map(httpBody)),
};
