import { expect, test } from "vitest";
import { decodePlanOptions, encodePlanOptions } from "../../../../controller/api/messages/plan-options.ts";

test("the options of a definition are counted, although they are one text of the request", () => {
  const set = Object.fromEntries(Array.from({ length: 300 }, (_, i) => [`n${i}`, 1]));
  expect(() => decodePlanOptions(encodePlanOptions({ set }))).toThrow("set_json has 300 options, more than 256");
});
