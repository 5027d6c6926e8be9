import { NotReady } from "../../../systemd/build/not-ready.mjs";
import { unpackPackages } from "./unpack-packages.mjs";

/** Unpacks Glewlwyd, an OpenID Connect provider, into .tools/glewlwyd. */
export function ensureGlewlwyd(root) {
  const cannot = (why) => new NotReady(`The tests of single sign-on need Debian's glewlwyd, and ${why}.`);
  return unpackPackages(root, {
    name: "glewlwyd",
    packages: ["glewlwyd", "dbconfig-no-thanks"],
    cannot,
    finish: () => {},
  });
}
