import { expect, test, vi } from "vitest";
import { nameBoot } from "../../../agent/host/boot-id.ts";
import { folder } from "../probes/support.ts";

const invocation = (digit: string) => async () => digit.repeat(32);

test("only a reboot or a soft reboot changes the name, which begins as the id that earlier agents report", async () => {
  const file = `${folder()}/boot`;
  const names: string[] = [];
  for (const [kernel = "", digit = ""] of ["A1", "A1", "A2", "A2", "A3", "B4", "B5"])
    names.push((await nameBoot(kernel, file, expect.fail, invocation(digit))).slice(0, 3));
  expect(names).toEqual(["A", "A", "A+2", "A+2", "A+3", "B", "B+5"]);
});

test("a failure never looks like a reboot", async () => {
  const file = `${folder()}/boot`;
  const warn = vi.fn();
  const silent = () => Promise.reject(new Error("no answer"));
  expect(await nameBoot("A", `${file}/unwritable`, warn, invocation("1"))).toBe("A");
  expect(await nameBoot("A", file, warn, silent)).toBe("A");
  expect(await nameBoot("A", file, warn, invocation("1"))).toBe("A");
  expect(warn).toHaveBeenCalledTimes(2);
  await expect(nameBoot("A", file, warn, silent)).rejects.toThrow("no answer");
});
