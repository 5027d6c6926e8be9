/** Gives every parser HEAD, UNIT repeated and TAIL, as long as this process accepts it. */
import { explainTooDense } from "../../../shared/document/output-size.ts";
import { LIMITS } from "../../../shared/limits.ts";
import { parsers } from "../../../shared/parsers/registry.ts";

const [head = "", unit = " ", tail = ""] = process.argv.slice(2);
let count = LIMITS.parsedBytes / unit.length;
while (explainTooDense(head + unit.repeat(count) + tail) !== null) count *= 0.9;
const stdout = head + unit.repeat(count) + tail;
for (const [name, parse] of Object.entries(parsers)) {
  console.error(name, stdout.length);
  JSON.stringify(parse({ exit: 0, stdout, stderr: "" }), null, 2);
}
