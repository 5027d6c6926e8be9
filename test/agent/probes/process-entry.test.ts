import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readUnit } from "../../../agent/probes/process-entry.ts";
import { createTemporaryFolder } from "../../support/temporary-folder.ts";

test.each(["1:name=systemd:/\n0::/system.slice/db.service\n", "1:name=systemd:/system.slice/db.service\n0::/\n"])(
  "a process's unit is found in whichever hierarchy systemd uses (%#)",
  (cgroup) => {
    const proc = createTemporaryFolder();
    mkdirSync(join(proc, "7"));
    writeFileSync(join(proc, "7/cgroup"), cgroup);
    expect(readUnit(proc, 7)).toBe("db.service");
  },
);
