/** Tells the data that a server uses from a copy of it, whatever links and mounts lead there. */
import type { InspectedHost } from "./inspection.ts";

/** Whether one of these processes has the file open. `pids` is separated by commas. Rejects if their files cannot be seen. */
export async function isOpenIn(host: InspectedHost, pids: string, file: string): Promise<boolean> {
  if (!/^\d+(,\d+)*$/.test(pids)) throw new Error("no process of the server was found");
  const folders = pids.split(",").map((pid) => `/proc/${pid}/fd`);
  const argv = ["/usr/bin/find", "-L", ...folders, "-maxdepth", "1", "-samefile", file, "-print", "-quit"];
  const { stdout, stderr } = await host.run(argv, { environment: { LC_ALL: "C" } });
  if (stdout !== "") return true;
  if ((await host.stat(file)) === null) return false;
  // A connection may close while the folder is read.
  const error = stderr.split("\n").find((line) => line !== "" && !/\/fd\/\d+': No such file/.test(line));
  if (error) throw new Error(`the open files of the server were not read: ${error}`);
  return false;
}
