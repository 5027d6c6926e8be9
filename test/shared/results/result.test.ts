/** The declared results cost time to load, and only the check of a definition needs them. */
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { read, sources } from "../../architecture/source-files.ts";

const DECLARES = /^shared\/(results\/|definition\/typing\/|products\/\w+\/results\.ts)/;

const listLoaded = (file: string): string[] =>
  [...read(file).matchAll(/^import (?!type )[^;]*"(\.[^"]*)";/gm)].map(([, path = ""]) => join(dirname(file), path));

test("no program loads the declared results or the type checker at its start", () => {
  const loading = sources.filter((file) => listLoaded(file).some((loaded) => DECLARES.test(loaded)));
  expect(loading).toContain("shared/definition/typing/probe-results.ts");
  expect(loading.filter((file) => !DECLARES.test(file))).toEqual([]);
});
