/** Every parser of JSON gives the same result after a banner, and none for a document that is cut off. */
import { describe, expect, test } from "vitest";
import { yieldOf } from "../../../shared/parsers/parser.ts";
import { parsers } from "../../../shared/parsers/registry.ts";

const BANNERS = [
  '\n15:02:11.482 [warning] Description: ~c"Not verified"\n     Reason: ~c"Option {verify, verify_peer} is missing"\n\n',
  "[WARN] locale [C] is not UTF-8\r\n",
  "Options:\n[{verify,verify_none}]\n{unclosed\n",
  "\u001b[33m*** Authorized use only ***\u001b[0m\n- all sessions are logged\n",
  '{"level":"warn","ts":"2026-01-10T02:00:00Z","msg":"retrying"}\n',
];
const member = (Member: string, Role: string) => ({
  Cluster: "c",
  Member,
  Host: Member,
  Role,
  State: "running",
  TL: 1,
});
const DOCUMENTS = {
  json: { alarms: [{ node: "a" }, { node: "b" }], partitions: {}, versions: { a: { otp: "27" } } },
  patronictl: [member("a", "Leader"), member("b", "Replica")],
  "pyocient-rows": [{ name: "a" }, { name: "b" }],
  "memsql-rows": { rows: [{ Host: "a" }, { level: "info", msg: "a row" }] },
};

function read(format: string, stdout: string) {
  const parser = parsers[format];
  if (!parser) throw new Error(format);
  return yieldOf(parser({ exit: 0, stdout, stderr: "" }));
}

describe.each(Object.entries(DOCUMENTS))("%s", (format, document) => {
  test.each(BANNERS)("after %j", (banner) => {
    for (const text of [JSON.stringify(document), JSON.stringify(document, null, 2)]) {
      expect(read(format, text).result).toBe("seen");
      expect(read(format, banner + text)).toEqual(read(format, text));
      for (let end = 1; end < text.length; end += 1)
        expect(read(format, banner + text.slice(0, end)).result, text.slice(0, end)).toBe("unknown");
    }
  });
});

test.each(['{"a":1}\n{"a":2}', '{"a":1}\nError: timeout', 'note {"a":\n{"b":1}', '[1,\n{"b":1}'])(
  "%j is not one object",
  (text) => {
    expect(read("json", text).result).toBe("unknown");
  },
);
