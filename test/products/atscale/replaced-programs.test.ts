import { expect, test } from "vitest";
import { evaluate } from "../../../shared/definition/conditions/expression.ts";
import { loadBundled } from "../../simulation/products/model.ts";

test.each(["postgres", "postmaster"])(
  "of the processes named %s, only one is searched for replaced programs",
  (name) => {
    const listPids = loadBundled("atscale").probes.replaced?.given.pids?.is ?? "";
    const processes = [
      { pid: 5, name: "java", contains: { backgroundWriter: false } },
      { pid: 6, name, contains: { backgroundWriter: false } },
      { pid: 7, name, contains: { backgroundWriter: true } },
    ];
    expect(evaluate(listPids, { processes: { processes } })).toEqual({ known: true, value: [5, 7] });
  },
);
