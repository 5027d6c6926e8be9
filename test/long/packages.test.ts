/** The packages: what is in them, and what they do to a host. */
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { delimiter, join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { VERSION } from "../../shared/version.ts";
import { CLONE, quickPackages, TOOLS } from "../support/packages.ts";
import { describePackagesOnHosts } from "./packages-on-hosts.ts";

const NAMES = ["muster", "muster-agent", "muster-controller", "muster-runtime"];
const ARCHITECTURE = process.arch === "arm64" ? "arm64" : "amd64";
const env = { ...process.env, PATH: `${process.env.PATH}${delimiter}${TOOLS}` };
const missing = ["dpkg-deb", "rpmbuild", "rpm", "strip"].filter(
  (tool) => spawnSync(tool, ["--version"], { env }).error,
);
if (missing.length > 0)
  console.warn(`Skipped: packages. This machine lacks ${missing.join(", ")}; npm run long fetches them`);

describe.skipIf(missing.length > 0)("packages", () => {
  let scratch: string;
  let built: string;
  const fileOf = (name: string, suffix: string) => join(built, `${name}_${VERSION}_${ARCHITECTURE}.${suffix}`);
  const run = (program: string, ...args: string[]) => execFileSync(program, args, { encoding: "utf8", env });

  beforeAll(async () => {
    // Hosts of a lab see the clone, and not this machine's /tmp.
    scratch = mkdtempSync(join(CLONE, ".tools/packages-test-"));
    built = join(scratch, "built");
    mkdirSync(built);
    await quickPackages(built);
  }, 300_000);
  afterAll(() => rmSync(scratch, { recursive: true, force: true }));

  test("are four, each as .deb and .rpm, with a tarball, checksums and a bill of materials", () => {
    const packed = NAMES.flatMap((name) =>
      ["deb", "rpm"].map((suffix) => fileOf(name, suffix).slice(built.length + 1)),
    );
    const others = [`muster_${VERSION}_${ARCHITECTURE}.tar.gz`, "SHA256SUMS", "sbom.cdx.json"];
    expect(readdirSync(built).sort()).toEqual([...packed, ...others].sort());
    execFileSync("sha256sum", ["--check", "--strict", "--quiet", "SHA256SUMS"], { cwd: built });
  });

  test("a database host gets no controller, simulator or command line, and needs nothing else of Muster but Node", () => {
    const files = run("dpkg-deb", "--contents", fileOf("muster-agent", "deb"));
    expect(files).toContain("/usr/bin/muster-agent");
    expect(files).not.toMatch(/controller|rehears|simulat|\/cli\/|nats-server|bin\/muster\n/);
    expect(run("dpkg-deb", "--field", fileOf("muster-agent", "deb"), "Depends").trim()).toBe(
      `muster-runtime (= ${VERSION}), dbus | dbus-system-bus`,
    );
    expect(run("rpm", "-qp", "--requires", fileOf("muster-agent", "rpm"))).not.toMatch(/^muster(-controller)? /m);
  });

  test("no file is in two packages, and .rpm and .deb hold the same", () => {
    const inDeb = (name: string) =>
      [...run("dpkg-deb", "--contents", fileOf(name, "deb")).matchAll(/^-.* \.(\/\S+)$/gm)].map(([, path]) => path);
    const all = NAMES.flatMap(inDeb);
    expect(new Set(all).size).toBe(all.length);
    const inRpm = NAMES.flatMap((name) =>
      [...run("rpm", "-qplv", fileOf(name, "rpm")).matchAll(/^-.* (\/\S+)$/gm)].map(([, path = ""]) => path),
    );
    const debian = (path: string) => path.replace("/etc/sysconfig/", "/etc/default/");
    expect(inRpm.map(debian).sort()).toEqual(all.filter((path) => !path?.includes("/lintian/")).sort());
  });

  test("every configuration file is kept on an upgrade once it was changed", () => {
    for (const name of NAMES) {
      const files = run("dpkg-deb", "--contents", fileOf(name, "deb"));
      const inEtc = [...files.matchAll(/^-.* \.(\/etc\/\S+)$/gm)].map(([, path]) => path);
      const kept = spawnSync("dpkg-deb", ["--info", fileOf(name, "deb"), "conffiles"], { encoding: "utf8" }).stdout;
      expect(kept.split("\n").filter(Boolean)).toEqual(inEtc);
      expect(run("rpm", "-qp", "--configfiles", fileOf(name, "rpm")).split("\n").filter(Boolean)).toHaveLength(
        inEtc.length,
      );
    }
  });

  test("the bill of materials names every package that runs on a host, with Node and nats-server", () => {
    const { bomFormat, components } = JSON.parse(readFileSync(join(built, "sbom.cdx.json"), "utf8"));
    const { dependencies } = JSON.parse(readFileSync(join(CLONE, "package.json"), "utf8"));
    expect(bomFormat).toBe("CycloneDX");
    const names = components.map(({ name }: { name: string }) => name);
    const wanted = [...Object.keys(dependencies), "@preact/signals-core", "nats-server"];
    expect(wanted.filter((name) => !names.includes(name))).toEqual(["rolldown", "vite"]);
    expect(names.filter((name: string) => name.startsWith("node-linux-"))).toEqual([`node-linux-${process.arch}`]);
  });

  test("the manual has every command with its options", () => {
    const tree = join(scratch, "manual");
    run("dpkg-deb", "--extract", fileOf("muster", "deb"), tree);
    const page = run("gzip", "-dc", join(tree, "usr/share/man/man1/muster.1.gz"));
    expect(page).toContain(".SS muster stop\n");
    expect(page).toContain(".B \\-\\-on\\-held <how>\n");
    expect(page).not.toContain("display help for command\n.SS muster help");
  });

  test("unpacked, the tarball leaves the rights of the host's folders as they are", () => {
    const host = join(scratch, "host");
    for (const folder of ["usr/bin", "usr/lib"]) mkdirSync(join(host, folder), { recursive: true, mode: 0o775 });
    const [, unpack = ""] = /^ +(tar -x [^&]+) &&/m.exec(readFileSync(join(CLONE, "docs/install.md"), "utf8")) ?? [];
    const tarball = `muster_${VERSION}_${ARCHITECTURE}.tar.gz`;
    run("sh", "-ec", `umask 022; chmod -R 775 "$1"; cd "$2"; ${unpack.replace("-C /", '-C "$1"')}`, "sh", host, built);
    expect(unpack).toContain("muster_*.tar.gz");
    expect(existsSync(join(host, "usr/bin/muster-agent")), tarball).toBe(true);
    expect(run("stat", "-c", "%a", host, join(host, "usr"), join(host, "usr/bin"))).toBe("775\n775\n775\n");
    const folders = run("tar", "-tzf", join(built, tarball))
      .split("\n")
      .filter((path) => path.endsWith("/"));
    expect(
      folders.filter((path) => !path.includes("muster")),
      "closed to all but root while tar unpacks",
    ).toEqual([]);
    const closed = run("find", host, "!", "-perm", "-o=r", "-o", "-type", "d", "!", "-perm", "-o=x");
    expect(closed, "what the user muster cannot read").toBe("");
  });

  describePackagesOnHosts(fileOf, () => scratch);
});
