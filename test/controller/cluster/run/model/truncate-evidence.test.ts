import { expect, test } from "vitest";
import { listed, shortList, truncateEvidence } from "../../../../../controller/cluster/run/model/truncate-evidence.ts";

test("a long list of services is summarised by the number in each state", () => {
  const names = ["a RUNNING", "b RUNNING", "c STOPPING", "d RUNNING"].join(", ");
  expect(truncateEvidence([names, "ports closed"])).toBe("3 services RUNNING, 1 STOPPING, ports closed");
});

test("three are still named", () => {
  expect(truncateEvidence(["a RUNNING, b FATAL, c STOPPING"])).toBe("a RUNNING, b FATAL, c STOPPING");
});

test("another long list keeps its first items and says how many more there are", () => {
  expect(truncateEvidence(["5 processes left, pid 1 a, pid 2 b, pid 3 c, pid 4 d"])).toBe(
    "5 processes left, pid 1 a, pid 2 b and 2 more",
  );
});

test("a sentence never grows past what a person reads, and is cut at a word", () => {
  const text = truncateEvidence(["word ".repeat(80).trim()]);
  expect(text.length).toBeLessThanOrEqual(161);
  expect(text).toMatch(/word …$/);
});

test("a few names are all listed, and of a thousand the first two", () => {
  const names = Array.from({ length: 1_000 }, (_, i) => `n${i + 1}`);
  expect(listed(names.slice(0, 12))).toBe("n1, n2, n3, n4, n5, n6, n7, n8, n9, n10, n11 and n12");
  expect(listed(names)).toBe("n1, n2 and 998 others");
  expect(shortList(names.slice(0, 3), "; ")).toBe("n1; n2; n3");
  expect(shortList(names, "; ")).toBe("n1; n2 and 998 others");
});
