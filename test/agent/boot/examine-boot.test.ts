/** Hosts that are described by their tables. test/lab/patroni/reboot.test.ts has real mounts and a real systemd. */
import { expect, test } from "vitest";
import type { BootHost } from "../../../agent/boot/boot-host.ts";
import { evaluateBoot, type NeededPaths } from "../../../agent/boot/examine-boot.ts";
import { listPrefixes } from "../../../agent/boot/survey-paths.ts";
import { escapePath, parseFstab, parseMountInfo, parseTmpfiles } from "../../../agent/boot/tables.ts";
import type { BootUnit } from "../../../agent/systemd/read-boot-unit.ts";
import type { UnitProperties } from "../../../agent/systemd/read-units.ts";

interface Site extends Partial<NeededPaths> {
  readonly mounts?: readonly string[];
  readonly fstab?: string;
  readonly tmpfiles?: string;
  readonly units?: Readonly<Record<string, Partial<BootUnit>>>;
  readonly service?: Partial<UnitProperties>;
  readonly script?: string;
  readonly host?: Partial<BootHost>;
}

const mount = (target: string, source = "/dev/sdb", type = "ext4", root = "/", device = "8:16") =>
  `30 1 ${device} ${root} ${target} rw shared:1 - ${type} ${source} rw`;
const SYSTEM = [mount("/", "/dev/sda", "ext4", "/", "8:0"), mount("/run", "tmpfs", "tmpfs", "/", "0:20")];
const NO_UNIT: BootUnit = {
  files: [],
  isMasked: false,
  isStarted: false,
  isRequiredByNode: false,
  appeared: "otherwise",
};
const LINKS: Readonly<Record<string, string>> = { "/link": "/data", "/data/out": "/srv", "/dev/vg/db": "/dev/sdb" };
const follow = (path: string): string => LINKS[path] ?? path;

/** Paths with a dot are files. The server's user may write in /run/db. */
async function judge(site: Site): Promise<string> {
  const { mounts = [mount("/data")], reads = [], writes = ["/data/db"], creates = [], data = [] } = site;
  const host: BootHost = {
    mounts: parseMountInfo([...SYSTEM, ...mounts].join("\n")),
    fstab: parseFstab(site.fstab ?? ""),
    isContainer: false,
    readTmpfiles: async () => parseTmpfiles(site.tmpfiles ?? ""),
    readServices: async () => [{ RuntimeDirectory: [], ExecStartPre: [], ...site.service } as UnitProperties],
    readUnit: async (name) => ({ ...NO_UNIT, ...site.units?.[name] }),
    readFile: async () => "[Mount]\nWhat = /dev/sdb\nWhere=/data\n",
    resolveLinks: async (paths) => paths.map(follow),
    listScriptLines: async () => [{ file: "/etc/rc.local", text: site.script ?? "", isOwn: false }],
    name: "db-1",
    verifyMount: async () => "",
    readTag: async () => "1234",
    readDataset: async (name) => ["on", name === "tank/db" ? "/data" : "legacy"],
    ...site.host,
  };
  const paths = [...reads, ...writes, ...creates, ...data]
    .flatMap(listPrefixes)
    .map(
      (place) =>
        [
          place,
          { place, real: follow(place), isFolder: !place.includes("."), isWritable: place === "/run/db" },
        ] as const,
    );
  const findings = await evaluateBoot(host, { reads, writes, creates, data }, { paths: new Map(paths), hasData: true });
  return findings.map(({ known, says }) => `${known ? "fault" : "doubt"}: ${says}`).join("\n");
}

const files = ["/etc/systemd/system/data.mount"];
const BOUND = [mount("/srv"), mount("/data", "/dev/sdb", "ext4", "/vol")];
const SOCKET = { writes: ["/run/db/db.sock"] };

test.each<[string, Site]>([
  ["the root volume", { writes: ["/database"] }],
  ["a UUID, with CRLF and a slash at the end", { fstab: '\uFEFF UUID="1234"\t/data/ ext4 nofail\r\n' }],
  ["links to the device and the mount point", { fstab: "/dev/vg/db /link ext4" }],
  ["a blank", { mounts: [mount("/a\\040b")], writes: ["/a b/c"], fstab: "/dev/sdb /a\\040b ext4 defaults" }],
  ["an automount in fstab", { fstab: "/dev/sdb /data ext4 noauto,x-systemd.automount" }],
  [
    "noauto, which a unit requires",
    { fstab: "/dev/sdb /data ext4 noauto", units: { "data.mount": { isStarted: true } } },
  ],
  ["a mount unit", { units: { "data.mount": { files, isStarted: true } } }],
  ["an automount unit", { units: { "data.mount": { files }, "data.automount": { files, isStarted: true } } }],
  ["a bind mount and its source", { mounts: BOUND, fstab: "/dev/sdb /srv ext4\n/srv/vol /data none bind" }],
  ["ZFS", { mounts: [mount("/data", "tank/db", "zfs")], units: { "zfs-mount.service": { isStarted: true } } }],
  ["a container's volume", { host: { isContainer: true }, units: { "data.mount": { appeared: "before-boot" } } }],
  ["a file right under /run", { writes: ["/run/db.pid"] }],
  ["tmpfiles.d", { ...SOCKET, tmpfiles: "d! /var/run/db/ 0755 db db" }],
  ["RuntimeDirectory", { ...SOCKET, service: { RuntimeDirectory: ["db/inner"] } }],
  [
    "ExecStartPre",
    { ...SOCKET, service: { ExecStartPre: [["/bin/install", ["install", "-d", "/var/run/db"], false]] } },
  ],
  ["the server's own folder", { writes: ["/run/db/stats"], creates: ["/run/db/stats"], tmpfiles: "d %t/db" }],
])("the boot brings it back: %s", async (_, site) => {
  expect(await judge(site)).toBe("");
});

test.each<[string, Site]>([
  ["fault: nothing mounts /data at boot: it is not in /etc/fstab", { fstab: "#/dev/sdb /data ext4" }],
  ["fault: nothing mounts /data", { writes: ["/link"] }],
  ["fault: nothing mounts /data", { writes: ["/data/out"] }],
  ["fault: nothing mounts /data", { host: { isContainer: true } }],
  ["fault: nothing mounts /data", { mounts: [mount("/data", "tank/old", "zfs")] }],
  ["fault: nothing mounts /data/wal", { mounts: [mount("/data/wal")], data: ["/data"] }],
  ["fault: .* says noauto", { fstab: "/dev/sdb /data ext4 noauto" }],
  ["fault: .*data.mount is not enabled", { units: { "data.mount": { files } } }],
  ["fault: .* is masked", { fstab: "/dev/sdb /data ext4", units: { "data.mount": { isMasked: true } } }],
  ["fault: /etc/fstab names UUID=99 for /data, but /dev/sdb", { fstab: "UUID=99 /data ext4" }],
  ["fault: /etc/fstab names /dev/sdc", { fstab: "/dev/sdc /data ext4" }],
  [
    "fault: .* the subvolume old",
    { mounts: [mount("/data", "/dev/sdb", "btrfs", "/new")], fstab: "/dev/sdb /data btrfs subvol=old" },
  ],
  ["fault: nothing mounts /srv", { mounts: BOUND, fstab: "/srv/vol /data none bind" }],
  ["fault: /etc/fstab names /srv/old", { mounts: BOUND, fstab: "/srv/old /data none bind" }],
  ["fault: .* would hide", { mounts: [], fstab: "/dev/sdb /data ext4" }],
  ["doubt: .* may be the same", { mounts: [mount("/data", "nas:/db", "nfs4")], fstab: "nas.example:/db /data nfs" }],
  ["doubt: .* during the last one", { units: { "data.mount": { appeared: "during-boot" } } }],
  ["doubt: .* /etc/rc.local may", { script: "mount /dev/sdb /data/" }],
  ["doubt: .* cluster manager", { mounts: [mount("/data", "/dev/drbd0")] }],
  ["doubt: /data: no bus", { host: { readUnit: () => Promise.reject(new Error("no bus")) } }],
  ["fault: a reboot empties /run, and nothing creates /run/db again", { ...SOCKET, tmpfiles: "z /run/db\nd /run/db2" }],
  ["fault: .* /run/db/stats again", { writes: ["/run/db/stats"], tmpfiles: "d /run/db" }],
  ["fault: .* /run/db again", { ...SOCKET, creates: ["/run/db"] }],
  ["fault: a reboot empties /tmp", { writes: ["/tmp/db"], tmpfiles: "D /tmp 1777" }],
  ["doubt: .* whether /etc/rc.local creates /run/db", { ...SOCKET, script: "mkdir -p /var/run/db" }],
  ["doubt: .* what creates /run/secrets/db.key", { writes: [], reads: ["/run/secrets/db.key"] }],
])("%s (%#)", async (expected, site) => {
  expect(await judge(site)).toMatch(new RegExp(`^${expected}.*$`));
});

test("a mount unit is named as systemd-escape does it", () => {
  expect(escapePath("/.a/b-c ä")).toBe("\\x2ea-b\\x2dc\\x20\\xc3\\xa4");
});
