/** What `muster-agent call` offers to a product's code. Each part is loaded at its first use, since some calls run while clients wait. */
import type { ProgramHost } from "../../shared/products/bundled-programs.ts";

export const programHost: ProgramHost = {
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
    const { inCommandPath } = await import("./may-execute.ts");
    const { isRoot, whyUnsafeForRoot } = await import("./unsafe-for-root.ts");
    const unsafe = isRoot ? whyUnsafeForRoot(name) : null;
    if (unsafe !== null) throw new Error(unsafe);
    await execa(inCommandPath(name), args, { stdio: "inherit" });
  },
};
