/**
 * The reader of a unit's next start, judged by what real systemd gives the process.
 *
 * @module-tag long
 */
import { fileURLToPath } from "node:url";
import fc from "fast-check";
import { expect, test } from "vitest";
import { readSystemctlShow } from "../../shared/parsers/systemctl-show.ts";
import { bootNodes } from "./lab.ts";
import { describeOnRealHosts } from "./on-real-hosts.ts";
import type { TriedUnit } from "./start-units.ts";

const START_UNITS = fileURLToPath(new URL("start-units.ts", import.meta.url));
const SHOW_UNIT = new URL("../../agent/systemd/show-unit.ts", import.meta.url);
const WITHIN_MS = 180_000;

const withFile = (content: string): TriedUnit => ({
  service: `User=nobody\nEnvironmentFile=/etc/db/env\nExecStart=/opt/db $A --b=\${B}`,
  files: { "/etc/db/env": content },
});

const WRITTEN: TriedUnit[] = [
  withFile('A="--config=/etc/db.conf --port=1"\n'),
  withFile('  \tA="--config=/etc/db.conf --port=1"\r\nB = x y \r\n'),
  withFile('A="--config=/etc/db.conf \\\n  --port=1"\nB=a\\\nb'),
  withFile("export A=1\n# B=2 \\\nB=3\n; A=4\nC=$B # no comment\n"),
  withFile("\uFEFFA=1\nB=\u00a0ü\u00a0\nC\u00a0=1\n"),
  {
    service: `User=daemon\nWorkingDirectory=~\nEnvironment="A=-f '/a b'"\nExecStart=/opt/db $A \${A} x$A $$A "" $NONE`,
  },
  { service: "User=1\nWorkingDirectory=-/var\nEnvironment=A=%i\nExecStart=-@/opt/db title %i 'a ; b' \\; $OF_MANAGER" },
  { service: "User=nobody\nEnvironment=A=1\nExecStart=+:/opt/db $A" },
  { service: "User=nobody\nRuntimeDirectory=a b\nStateDirectory=c\nExecStart=/opt/db $STATE_DIRECTORY" },
  {
    service:
      "User=nobody\nEnvironment=A=1 B=2 C=3\nUnsetEnvironment=A B=1 C=3\nPassEnvironment=container\nExecStart=/opt/db",
  },
  { service: "User=nobody\nExecStart=nice -n 5 env A=1 /opt/db -x" },
  { service: "User=nobody\nEnvironment='A=-a -b'\nExecStart=/bin/sh -c 'exec /opt/db $A'" },
  {
    service: "Environment=A=0\nEnvironmentFile=-/etc/gone\nEnvironmentFile=/etc/db.d/*.env\nExecStart=/opt/db $A $B",
    files: { "/etc/db.d/2.env": "A=2", "/etc/db.d/1.env": "A=1\nB=1", "/etc/db.d/.3.env": "C=3" },
  },
];

const piece = fc.constantFrom("\nA=", "\nB=", "\n", "\\\n", " ", " ", "\t", "\\", "'", '"', "#", "$", "=", "x", "-y");
const DRAWN = fc
  .sample(fc.array(piece, { minLength: 8, maxLength: 30 }), { seed: 1, numRuns: 100 })
  .map((pieces) => withFile(`A=${pieces.join("")}`));

describeOnRealHosts("a unit's next start", () => {
  test("the process gets the user, folder, arguments and variables that were read", {
    timeout: 2 * WITHIN_MS,
  }, async () => {
    await using lab = await bootNodes(1);
    const units = [...WRITTEN, ...DRAWN];
    const input = JSON.stringify(units);
    const lines = (await lab.run("n1", [process.execPath, START_UNITS], { input, deadlineMs: WITHIN_MS })).split("\n");
    expect(lines).toHaveLength(units.length);
    for (const [i, { predicted, started }] of lines.map((line) => JSON.parse(line)).entries())
      expect.soft(predicted, JSON.stringify(units[i])).toEqual(started);
  });

  test("the bus tells the same state of a unit as systemctl", { timeout: WITHIN_MS }, async () => {
    await using lab = await bootNodes(1);
    const service = "[Service]\nExecStart=/bin/sleep %i\nTimeoutStopSec=infinity\n";
    await lab.write("n1", "/etc/systemd/system/a-db@.service", service);
    await lab.run("n1", ["sh", "-ec", "systemctl mask gone; systemctl start a-db@600 a-db@fails; sleep 1"]);
    const names = ["a-db@600", "a-db@fails", "a-db@1.5.service", "gone", "3rd", "dbus", "udev"];
    const script = `const { connectUnitProbe } = await import("${SHOW_UNIT}");
      const show = connectUnitProbe(new AbortController().signal);
      for (const name of process.argv.slice(1)) console.log(JSON.stringify(await show(name, 10000)));
      process.exit();`;
    const shown = await lab.run("n1", [process.execPath, "--input-type=module", "-e", script, ...names, ...names]);
    const parse = (stdout: string) => readSystemctlShow({ exit: 0, stdout, stderr: "" });
    const expected = await Promise.all(names.map((name) => lab.run("n1", ["systemctl", "show", name]).then(parse)));
    expect(shown.split("\n").map((line) => parse(JSON.parse(line)))).toEqual([...expected, ...expected]);
  });
});
