import { expect, test } from "vitest";
import { ParsedValues } from "../../../../controller/cluster/observations/parsed-values.ts";

test("equal texts share one value, and others never do", () => {
  const values = new ParsedValues();
  const up = values.parse('{"services":[{"name":"engine","state":"up"}]}');
  expect(up).toEqual({ services: [{ name: "engine", state: "up" }] });
  expect(values.parse('{"services":[{"name":"engine","state":"up"}]}')).toBe(up);
  expect(values.parse('{"services":[{"name":"engine","state":"down"}]}')).toEqual({
    services: [{ name: "engine", state: "down" }],
  });
  for (const text of ["null", "false", "0", '""']) {
    expect(values.parse(text)).toBe(JSON.parse(text));
    expect(values.parse(text)).toBe(JSON.parse(text));
  }
  expect(() => values.parse('{"services":')).toThrow(SyntaxError);
  expect(() => values.parse('{"services":')).toThrow(SyntaxError);
});

test("what is reported again stays, however much else passes by", () => {
  const values = new ParsedValues();
  const [steady, once] = ['{"steady":true}', '{"once":true}'];
  const [kept, left] = [values.parse(steady), values.parse(once)];
  for (let i = 0; i < 5_000; i += 1) {
    values.parse(JSON.stringify([i, "x".repeat(8_000)]));
    expect(values.parse(steady)).toBe(kept);
  }
  expect(values.parse(once)).not.toBe(left);
});
