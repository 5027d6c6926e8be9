import { expect, test } from "vitest";
import { shortenText, splitItems } from "../../shared/shorten-text.ts";

test("a comma inside a quotation or bracket separates nothing", () => {
  const items = ['ann: "SELECT a, f(b"', "the node's pids (1, [2, 3])", "'it's a, b'", '"a \\", b"', "last"];
  expect(splitItems(items.join(", "))).toEqual(items);
});

test.each([
  ["short (enough)", "short (enough)"],
  ["the node's log has no ready line", "the node's log has …"],
  ['query 7 (ann: "SELECT a, b") still runs', 'query 7 (ann: "SELECT a, b") …'],
  ['query 7 (ann: "SELECT a, b")', 'query 7 (ann: "SELECT a, b")'],
  [`query (ann: "a b ${"long ".repeat(20)}")`, 'query (ann: "a b …")'],
])("%s is shortened to %s", (text, short) => {
  expect(shortenText(text, 20)).toBe(short);
});
