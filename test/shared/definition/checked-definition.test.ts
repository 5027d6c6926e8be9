import { expect, test } from "vitest";
import { formatChecked, parseChecked } from "../../../shared/definition/checked-definition.ts";
import { loadDefinition } from "../../../shared/definition/load-definition.ts";

test("a checked definition is smaller as text, and gives each section back as one object", () => {
  const definition = loadDefinition("shared/products/etcd/product.yaml");
  const text = formatChecked(definition);
  expect(text.length).toBeLessThan(JSON.stringify(definition).length);
  const read = parseChecked(text, definition.file);
  expect({ ...read }).toEqual(definition);
  expect(read.conditions).toBe(read.conditions);
});
