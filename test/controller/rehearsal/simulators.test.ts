import { expect, test } from "vitest";
import { hasOwnSimulator, simulatorOf } from "../../../controller/rehearsal/simulators.ts";

test("a product without a simulator of its own has the faults that any product can have", async () => {
  const { faults, parseFault } = await simulatorOf("etcd");
  expect(Object.keys(faults).toSorted()).toEqual(
    [
      "task-fails",
      "site-check-fails",
      "crashes-later",
      "command-fails",
      "never-reaches",
      "silent",
      "takes-over",
      "diverged",
      "dead-host",
      "patch-fails",
      "needs-no-reboot",
      "never-reboots",
      "renamed",
      "shutdown-hangs",
      "bmc-refuses",
    ].toSorted(),
  );
  expect(parseFault("e1:silent", ["e1"])).not.toBeNull();
  expect(parseFault("e1:stop-fails", ["e1"])).toBeNull();
});

test("a product that is called like another folder of the rehearsal does not get what is in there", () => {
  expect(["simulator", "any-product", "nats-server", "atscale"].filter(hasOwnSimulator)).toEqual(["atscale"]);
});
