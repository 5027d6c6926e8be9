/** The answers and files of the bundled proxies. Their callers report any error. */
import { readFileSync } from "node:fs";
import { tryOr } from "../../../shared/errors.ts";
import { parseProcessSockets, parseState, parseTableNames } from "../../../shared/products/haproxy/answers.ts";
import { parseConfiguration } from "../../../shared/products/haproxy/configuration.ts";
import { parseAnswer } from "../../../shared/products/pgbouncer/answers.ts";
import { changeHosts, readConfiguration } from "../../../shared/products/pgbouncer/configuration.ts";
import { evaluateLoading } from "../../../shared/products/pgbouncer/try-loading.ts";
import { hostileTexts } from "../hostile-text.ts";
import type { Targets } from "../target.ts";

const STATE = readFileSync(new URL("../../fixtures/haproxy/state-2.6.txt", import.meta.url), "utf8");
const BALANCER = 'global\n stats socket "$A/b"\nlisten a\n bind :1\n option httpchk /\n server b c track a/b\n';
const POOLER = "[databases]\n* = password='a''b' host=c\n";

export const proxyReaders: Targets = {
  haproxy: (seed, length) => {
    for (const text of hostileTexts([STATE, BALANCER], length, seed, 4)) {
      tryOr(() => parseState("/s", text), null);
      JSON.stringify([parseConfiguration(text, {}), parseProcessSockets(text), parseTableNames(text)]);
    }
  },
  pgbouncer: async (seed, length) => {
    for (const text of hostileTexts([POOLER, "T\0\0\0\x08\0\x01a\0D\0\0\0\x0b\0\x01\0\0\0\x01x"], length, seed, 4)) {
      tryOr(() => parseAnswer(Buffer.from(text)), null);
      evaluateLoading(` ERROR ${text}`, "main");
      await readConfiguration("main", async () => text)
        .then((configuration) => changeHosts(configuration, ["a"], "b"))
        .catch(() => {});
    }
  },
};
