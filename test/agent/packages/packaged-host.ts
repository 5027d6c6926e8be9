/** A host that is a folder, with package databases of its own that the real dpkg and rpm fill. */
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { execa } from "execa";
import type { PackageTools } from "../../../agent/packages/file-owners.ts";
import { folder } from "../probes/support.ts";

export type Format = "deb" | "rpm";

/** By package: its files below the host's root. A link is written as `PATH -> TARGET`. */
export type Packages = Readonly<Record<string, readonly string[]>>;

const TOOLS = fileURLToPath(new URL("../../../.tools/packaging/bin", import.meta.url));
const env = { PATH: `${TOOLS}:${process.env.PATH}:/usr/sbin:/sbin` };

export interface PackagedHost {
  readonly root: string;
  readonly databases: Readonly<Record<Format, string>>;
  /** The program of a format is missing until a package of it is installed. */
  readonly tools: PackageTools;
  /** Adds files that no package owns. */
  add(...entries: string[]): void;
  install(format: Format, packages: Packages): Promise<void>;
}

export function createPackagedHost(): PackagedHost {
  const scratch = folder();
  const root = join(scratch, "host");
  const databases = { deb: join(scratch, "dpkg/var/lib/dpkg"), rpm: join(scratch, "rpm") };
  const missing = [join(scratch, "missing")] as const;
  const tools: { -readonly [Tool in keyof PackageTools]: PackageTools[Tool] } = { dpkg: missing, rpm: missing };
  const write = (base: string, entries: readonly string[]): void => {
    for (const [path = "", target] of entries.map((entry) => entry.split(" -> "))) {
      const file = join(base, root, path);
      mkdirSync(dirname(file), { recursive: true, mode: 0o755 });
      if (target) symlinkSync(target.startsWith("/") ? root + target : target, file);
      else writeFileSync(file, "", { mode: 0o755 });
    }
  };
  const installDeb = async (name: string, tree: string): Promise<void> => {
    const { stdout: architecture } = await execa("dpkg", ["--print-architecture"]);
    // dpkg names such a package with its architecture.
    const control = `Package: ${name}\nVersion: 1\nArchitecture: ${architecture}\nMulti-Arch: same\nMaintainer: A\nDescription: A\n`;
    for (const part of [join(tree, "DEBIAN"), join(databases.deb, "updates")])
      mkdirSync(part, { recursive: true, mode: 0o755 });
    writeFileSync(join(tree, "DEBIAN/control"), control);
    await execa("dpkg-deb", ["--root-owner-group", "-Znone", "--build", tree, `${tree}.deb`]);
    const flags = [`--root=${scratch}/dpkg`, `--log=${scratch}/dpkg.log`, "--force-not-root", "--force-unsafe-io"];
    await execa("dpkg", [...flags, "--install", `${tree}.deb`], { env });
    tools.dpkg = ["dpkg-query", `--admindir=${databases.deb}`];
  };
  const installRpm = async (name: string, tree: string, entries: readonly string[]): Promise<void> => {
    const files = entries.map((entry) => `"${root}${entry.split(" -> ")[0]}"`).join("\n");
    const head = `Name: ${name}\nVersion: 1\nRelease: 1\nSummary: A\nLicense: A\nBuildArch: noarch\nAutoReqProv: no`;
    writeFileSync(`${tree}.spec`, `${head}\n%description\nA\n%files\n${files}\n`);
    const macros = {
      _topdir: scratch,
      _dbpath: databases.rpm,
      _rpmdir: scratch,
      _rpmfilename: `${basename(tree)}.rpm`,
    };
    const defines = Object.entries(macros).flatMap(([key, value]) => ["--define", `${key} ${value}`]);
    await execa("rpmbuild", ["-bb", ...defines, "--buildroot", tree, `${tree}.spec`], { env });
    tools.rpm = ["env", `PATH=${env.PATH}`, "rpm", "--dbpath", databases.rpm];
    await execa(tools.rpm[0], [...tools.rpm.slice(1), "--install", "--justdb", "--nodeps", `${tree}.rpm`]);
  };
  return {
    root,
    databases,
    tools,
    add: (...entries) => write("/", entries),
    install: async (format, packages) => {
      for (const [name, entries] of Object.entries(packages)) {
        const tree = join(scratch, `${format}-${name}`);
        for (const base of [tree, "/"]) write(base, entries);
        await (format === "deb" ? installDeb(name, tree) : installRpm(name, tree, entries));
      }
    },
  };
}
