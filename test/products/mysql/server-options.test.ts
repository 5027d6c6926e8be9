/** The outputs have the form that MySQL 9.6 and MariaDB 10.11 print. */
import { expect, test } from "vitest";
import {
  parseErrors,
  parseHelpTable,
  parseOptions,
  parsePersisted,
  parsePrintedDefaults,
  toLogFile,
} from "../../../shared/products/mysql/server-options.ts";

test("options are read in every spelling, and the last of a name counts", () => {
  const printed =
    "mysqld would have been started with the following arguments:\n--port=1 --log-error=/a b/e --loose-skip-log_bin \n";
  expect(parseOptions([...parsePrintedDefaults(printed), "--port", "2", "--super-read-only", "-h", "/data"])).toEqual({
    port: "2",
    log_error: "/a b/e",
    log_bin: "OFF",
    super_read_only: "ON",
    datadir: "/data",
  });
});

test("the help's table ends at its empty line", () => {
  const help = `  --port=#  Port\n\nVariables (--variable-name=value)\nand boolean options {FALSE|TRUE}  Value\n---- ----
init-file   (No default value)\nwsrep-OSU-method  TOI\ntmpdir  /a b\nwsrep-mode   \n\nTo see what values\n`;
  expect(parseHelpTable(help)).toEqual({ init_file: "", wsrep_osu_method: "TOI", tmpdir: "/a b", wsrep_mode: "" });
});

test.each([
  { Version: 1, mysql_server: { mysql_server_static_options: { port: { Value: "7", Metadata: {} } } } },
  { Version: 2, mysql_static_variables: { port: { Metadata: { User: "root" }, Value: "7" } } },
])("mysqld-auto.cnf of version $Version is read", (content) => {
  expect(parsePersisted("auto", JSON.stringify(content, null, 1))).toEqual({ port: "7" });
});

test("errors lose their time and tags", () => {
  const log =
    "T 0 [Warning] a\nT 0 [ERROR] [MY-000067] [Server] unknown variable 'a=1'.\nT 0 [ERROR] [MY-010119] [Server] Aborting\n";
  expect(parseErrors(log)).toEqual(["unknown variable 'a=1'."]);
});

test("a log without an extension gets the server's", () => {
  expect(["./db", "/a.d/db.log", "stderr", "ON"].map(toLogFile)).toEqual(["db.err", "/a.d/db.log", "", ""]);
});
