/** The YAML library, reading a whole document at once, judges. */
import { readFileSync } from "node:fs";
import fc from "fast-check";
import { expect, test } from "vitest";
import { parse, stringify } from "yaml";
import { BUNDLED_PRODUCTS } from "../../../shared/config/parts.ts";
import { composeYaml } from "../../../shared/document/compose-yaml.ts";
import { parseYaml, toData } from "../../../shared/document/parse-yaml.ts";
import { LIMITS } from "../../../shared/limits.ts";

function expectSameInBatches(text: string, tokens: number): void {
  const { documents, errors } = composeYaml(text, LIMITS.document, "core", { bytes: 30, tokens });
  expect({ data: documents.map((root) => toData(root)), errors }).toEqual({ data: [parse(text)], errors: [] });
}

test("batches and long scalars yield the same data, in every style", () => {
  const text = fc.string({ unit: fc.constantFrom(..."aaab  \n\n\t'\"\\é#"), maxLength: 70, size: "max" });
  const leaf = fc.oneof(
    text,
    text.map((one) => `${one}\x1b`),
    fc.integer(),
    fc.constant(null),
  );
  const key = fc.constantFrom(..."abcde");
  const style = fc.record({
    defaultStringType: fc.constantFrom("PLAIN", "QUOTE_DOUBLE", "QUOTE_SINGLE", "BLOCK_FOLDED", "BLOCK_LITERAL"),
    collectionStyle: fc.constantFrom("any", "flow"),
    lineWidth: fc.constantFrom(0, 25),
    indentSeq: fc.boolean(),
  });
  const data = fc.dictionary(key, fc.oneof(leaf, fc.array(fc.oneof(leaf, fc.dictionary(key, leaf)), { maxLength: 4 })));
  const property = fc.property(data, style, fc.nat(9), fc.constantFrom("\n", "\r\n"), (value, options, size, end) =>
    expectSameInBatches(stringify(value, { ...options, defaultKeyType: "PLAIN" }).replaceAll("\n", end), size + 1),
  );
  fc.assert(property, { seed: 1, numRuns: 200 });
});

test.each([1, 7])("batches of %i tokens yield the same data between comments", (tokens) => {
  const definition = readFileSync(`${BUNDLED_PRODUCTS}/etcd/product.yaml`, "utf8");
  // Aliases are resolved only after composing.
  expectSameInBatches(definition.replaceAll(/: \*[a-z-]+$/gm, ": alias"), tokens);
  expectSameInBatches("a: [1, # c\n  2, b: 3, ]\n# d\n  # e\nf:\n  - 1\n  # g\n\n  -\nh: {i, j: , }\n", tokens);
});

test.each(['["a" "b", c]', "{a: 1, b: 2", "a: 1\n b: 2\nc: 3", `a: "${"x".repeat(40)}\\q"\nb: 1`])(
  "%j stays an error in batches",
  (text) => {
    expect(composeYaml(text, LIMITS.document, "core", { bytes: 30, tokens: 1 }).errors).not.toEqual([]);
  },
);

test("own keys win over merged ones, and earlier maps over later ones", () => {
  const text = "a: &a {x: 1, y: 1}\nb: &b {<<: *a, y: 2, z: 2}\nc: {x: 3, <<: [*a, *b]}\nd: &a 4\ne: *a";
  expect(toData(parseYaml(text, LIMITS.document).root)).toEqual(parse(text, { merge: true }));
});

const chain = (repeats: number): string =>
  `- &a0 x\n${Array.from({ length: 200 }, (_, i) => `- &a${i + 1} [${`*a${i}, `.repeat(repeats)}]\n`).join("")}`;

test.each([
  ["multiply", chain(2), "ALIASES"],
  ["nest too deeply", chain(1), "ALIASES"],
  ["contain themselves", "a: &a [*a]", "BAD_ALIAS"],
  ["lack an anchor", "a: *b", "BAD_ALIAS"],
])("aliases that %s are refused", (_, text, code) => {
  expect(parseYaml(text, LIMITS.document).errors).toMatchObject([{ code }]);
});
