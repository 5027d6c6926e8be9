/** What `muster-agent call` offers to a product's code. Each part is loaded at its first use, since some calls run while clients wait. */
import type { ProgramHost } from "../../shared/products/bundled-programs.ts";

const TOOL_WITHIN_MS = 10_000;

/** `caller`: the command's user, if the call runs inside the agent. `stop` closes its connections and kills its tools. */
export const createProgramHost = (caller: string | null = null, stop = new AbortController().signal): ProgramHost => ({
  async connect(path, signal, user) {
    const { connectAs } = await import("./connect-as.ts");
    return await connectAs(caller ?? user ?? null, path, AbortSignal.any([signal, stop]));
  },

  async readService(name) {
    const { readUnits } = await import("../systemd/read-units.ts");
    const [unit] = await readUnits([name]);
    if (!unit?.ExecStart[0]) throw new Error(`the unit ${name} has no ExecStart: its load state is ${unit?.LoadState}`);
    const [program, argv, mayFail] = unit.ExecStart[0];
    const flags = unit.ExecStartEx[0]?.[2] ?? (mayFail ? ["ignore-failure"] : []);
    return { id: unit.Id, file: unit.FragmentPath, program, argv, flags };
  },

  async run(name, ...args) {
    const { execa } = await import("execa");
    await execa(await findProgram(name, caller), args, { stdio: "inherit" });
  },

  async tryTool(name, ...args) {
    const { runBounded } = await import("./bounded-command.ts");
    const { ProbeProcessGroups } = await import("./probe-process-groups.ts");
    const argv = [await findProgram(name, caller), ...args] as const;
    const ending = await runBounded({ argv, withinMs: TOOL_WITHIN_MS }, new ProbeProcessGroups(), stop);
    if (ending.kind === "not-started") return `${name} could not be started: ${ending.code}`;
    if (ending.kind !== "exited") return `${name} did not finish`;
    return ending.raw.exit === 0 ? null : ending.raw.stderr.trim() || `${name} exited with ${ending.raw.exit}`;
  },
});

async function findProgram(name: string, caller: string | null): Promise<string> {
  const { inCommandPath } = await import("./may-execute.ts");
  const { isRoot, whyUnsafeForRoot } = await import("./unsafe-for-root.ts");
  if (isRoot && caller !== null) throw new Error(`a command of the user ${caller} may not run ${name} as root`);
  const unsafe = isRoot ? whyUnsafeForRoot(name) : null;
  if (unsafe !== null) throw new Error(unsafe);
  return inCommandPath(name);
}
