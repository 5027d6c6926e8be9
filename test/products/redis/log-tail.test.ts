/** The end of an append-only file, as a power loss may leave it. */
import { expect, test } from "vitest";
import { chooseMarks, parseLogTail } from "../../../shared/products/redis/parsers/log-tail.ts";

const encode = (...words: string[]): string =>
  `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join("")}`;
const parse = (text: string, isWholeFile = true) => parseLogTail(Buffer.from(text), isWholeFile);
const [A = "", B = "", C = ""] = ["a", "b", "c"].map((key) => encode("SET", key, "\0\0\r\n*"));

test("only writes count, and those of an unfinished transaction do not", () => {
  const framed = `#TS:1700000000\r\n${encode("SELECT", "0")}${encode("MULTI")}${A}${encode("exec")}${B}`;
  const { writes } = parse(A + B);
  expect(writes).toHaveLength(2);
  expect(parse(framed)).toMatchObject({ state: "whole", writes });
  expect(parse(framed + encode("MULTI") + C)).toMatchObject({ state: "torn", writes });
});

test.each([true, false])("a cut, zeros and a hole are found at any byte (whole file: %s)", (isWholeFile) => {
  const { writes } = parse(A + B, isWholeFile);
  for (let kept = 1; kept < C.length; kept++) {
    const cut = A + B + C.slice(0, kept);
    expect(parse(cut, isWholeFile)).toMatchObject({ state: "torn", writes });
    expect(parse(cut + "\0".repeat(C.length - kept), isWholeFile)).toMatchObject({ state: "zeros", writes });
    expect(parse(cut + "\0".repeat(4096) + A + B, isWholeFile)).toMatchObject({ state: "zeros", writes });
  }
  expect(parse(`${A + B}oops\n`, isWholeFile).state).toBe("garbled");
});

test("a whole log is whole from whichever byte it is read, also if a value holds commands", () => {
  const first = encode("SET", "queue", A + B + C);
  for (let from = 0; from < first.length; from++) expect(parse(first.slice(from) + A + B, false).state).toBe("whole");
});

test("writes that repeat mark no place", () => {
  expect(chooseMarks(parse((A + B).repeat(50)).writes)).toEqual({});
});
