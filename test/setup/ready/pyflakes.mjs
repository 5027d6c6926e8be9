import { existsSync, mkdtempSync, readdirSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { downloadPackages } from "../../../systemd/build/debian-server.mjs";
import { withLock } from "../../../systemd/build/lock.mjs";
import { NotReady } from "../../../systemd/build/not-ready.mjs";
import { runQuietly } from "../../../systemd/build/run.mjs";

/** Unpacks Debian's pyflakes, which checks every Python file, into a folder for PYTHONPATH. */
export async function ensurePyflakes(root) {
  const folder = join(root, ".tools/pyflakes");
  const cannot = (why) => new NotReady(`The check of Python files needs Debian's python3-pyflakes, and ${why}.`);
  await withLock(join(root, ".tools/lock-pyflakes"), async () => {
    if (existsSync(folder)) return;
    const scratch = mkdtempSync(join(root, ".tools/unpack-"));
    try {
      await downloadPackages(scratch, "python3-pyflakes", cannot);
      const [archive = ""] = readdirSync(scratch);
      if ((await runQuietly("dpkg-deb", ["-x", join(scratch, archive), scratch], {})) !== 0)
        throw cannot("its package could not be unpacked");
      renameSync(join(scratch, "usr/lib/python3/dist-packages"), folder);
    } finally {
      rmSync(scratch, { recursive: true, force: true });
    }
  });
  return folder;
}
