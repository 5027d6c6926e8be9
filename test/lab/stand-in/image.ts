import { fileURLToPath } from "node:url";
import type { Image } from "../image.ts";

const here = (name: string) => fileURLToPath(new URL(name, import.meta.url));

/** The hosts of every simulated product. */
export const standIn: Image = {
  name: "stand-in",
  packages: ["sudo", "python3", "dbus"],
  script: here("prepare.sh"),
  reads: [here("part.py")],
};
