import { expect, test } from "vitest";
import { formatDropIn } from "../../../shared/products/galera/bootstrap-drop-in.ts";

const format = (argv: string[], ...flags: string[]) =>
  formatDropIn({ id: "db.service", file: "", program: "/bin/db", argv, flags }, "/run/flag");

test("the unit's command keeps its words and its prefix, and gets the variable", () => {
  expect(format(["db", '--a=5% "b"', "$OPTS"], "no-setuid")).toContain(
    'ExecStart=\nExecStart="!@/bin/db" "db" "--a=5%% \\"b\\"" "$OPTS" $_WSREP_NEW_CLUSTER\n',
  );
});

test("a command that has the variable, and a shell's script, are left as they are", () => {
  expect(format(["db", "$_WSREP_NEW_CLUSTER"]) + format(["sh", "-c", "start"])).not.toContain("ExecStart=");
});

test("a command that expands no variable is not started without the flag", () => {
  expect(() => format(["db"], "no-env-expand")).toThrow("set the option newCluster");
});
