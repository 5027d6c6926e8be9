/**
 * All parsers of command output by name: the shared ones and those of bundled products. A definition's probe names one.
 * A parser must never guess: what it cannot read is unknown.
 */

import { normalizeText } from "../document/decode-text.ts";
import { explainTooDense } from "../document/output-size.ts";
import type { FORMAT_RESULTS } from "../results/format-results.ts";
import { bundledReaders } from "./bundled-readers.ts";
import { readControldata } from "./controldata.ts";
import { readFields, readProperties } from "./fields.ts";
import { readJson } from "./json.ts";
import { readOutcome } from "./outcome.ts";
import type { Parser, ParsersOf } from "./parser.ts";
import { readPatronictl } from "./patronictl.ts";
import { readNumber, readPath, readPlainText } from "./plain-text.ts";
import { mergeParsers } from "./product-readers.ts";
import { readSupervisorctl } from "./supervisorctl.ts";
import { readSystemctlShow } from "./systemctl-show.ts";

const shared: ParsersOf<typeof FORMAT_RESULTS> = {
  supervisorctl: readSupervisorctl,
  patronictl: readPatronictl,
  controldata: readControldata,
  fields: readFields,
  json: readJson,
  number: readNumber,
  outcome: readOutcome,
  path: readPath,
  properties: readProperties,
  "systemctl-show": readSystemctlShow,
  text: readPlainText,
};

const all = mergeParsers([{ from: "shared/parsers", readers: shared }, ...bundledReaders]);

/** Each reads the text as it looks, because output is also pasted from web pages and tickets. */
export const parsers: Readonly<Record<string, Parser>> = Object.fromEntries(
  Object.entries(all).map(([name, parse]): [string, Parser] => [
    name,
    (raw) => {
      const [stdout, stderr] = [normalizeText(raw.stdout), normalizeText(raw.stderr)];
      const reason = explainTooDense(stdout) ?? explainTooDense(stderr);
      return reason === null ? parse({ ...raw, stdout, stderr }) : { ok: false, reason };
    },
  ]),
);

export const parserNames = Object.keys(parsers);
