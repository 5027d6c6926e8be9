/** Pasted and captured output may be far longer than what an agent reads. Its memory depends on its rows and values more than on its size. */
import { getHeapStatistics } from "node:v8";
import { LIMITS } from "../limits.ts";

/** Bytes of heap that the most wasteful parser needs for what a character begins: a row, a cell or value, a word. */
const COSTS = Array.from({ length: 0xa0 }, (_, code) => {
  const char = String.fromCharCode(code);
  return char === "\n" || char === "{" ? 300 : /[\p{Cc}|,[]/u.test(char) ? 60 : char === " " ? 20 : 0;
});
const BLANK_LINE_COST = 60;
const MAX_COST = getHeapStatistics().heap_size_limit * 0.4;

/** Why this process cannot parse it; null if it can. */
export function explainTooDense(output: string): string | null {
  if (output.length <= LIMITS.outputBytes) return null;
  let cost = 0;
  for (let at = 0; at < output.length && cost <= MAX_COST; at += 1) {
    if (output.charCodeAt(at) >= COSTS.length || COSTS[output.charCodeAt(at)] === 0) continue;
    const char = output[at];
    if (char === "\n" && output[at - 1] === char) cost += BLANK_LINE_COST;
    else if (char !== " " || output[at - 1] !== char) cost += COSTS[output.charCodeAt(at)] ?? 0;
  }
  return cost <= MAX_COST
    ? null
    : "it has more lines and values than fit in memory: shorten it, or raise --max-old-space-size in NODE_OPTIONS";
}
