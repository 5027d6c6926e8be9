import { expect, test } from "vitest";
import { FIVE_NODES } from "../../../support/atscale-sight.ts";
import { servedEach } from "../../api/served.ts";
import { json, muster } from "../support/run-cli.ts";

const at = servedEach();
const show = (...args: string[]) => muster(["cluster", "show", ...args, "--controller", at.served.address]);

function store(text: string, warning = ""): void {
  at.office.known = at.office.known.map((known) => ({ ...known, text, warning, version: 3 }));
}

test("prints the applied file with its comments, and a warning apart from it", async () => {
  const text = `# Sales${FIVE_NODES}`;
  store(text, "bi-prod.yaml differs from the store");
  const { exit, stdout, stderr } = await show("bi-prod");
  expect([exit, `${stdout}\n`]).toEqual([0, text]);
  expect(stderr).toContain("differs from the store");
});

test("keeps escapes from the terminal, and every character in JSON", async () => {
  const text = "# \x1b[2Jred\r\ncluster: bi-prod\r\n";
  store(text);
  expect((await show("bi-prod")).stdout).toBe("# red\ncluster: bi-prod");
  expect(json((await show("bi-prod", "-o", "json")).stdout)).toEqual({
    cluster: "bi-prod",
    version: 3,
    text,
    warning: "",
  });
});

test("prints no file for an unknown cluster", async () => {
  expect(await show("bi-prd")).toMatchObject({ exit: 2, stdout: "", stderr: expect.stringContaining("no cluster") });
});
