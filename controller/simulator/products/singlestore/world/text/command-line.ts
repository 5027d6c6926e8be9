/**
 * The arguments of a node's programs, as /proc shows them. Only --defaults-file, after a few hundred characters, identifies the node.
 * Source: the start script of the vendor's image (memsqld_safe); the engine variables before it are site-specific [inferred].
 */
import { dirname } from "node:path";

export function programArguments(program: "memsqld" | "memsqld_safe", config: string): string[] {
  const folder = dirname(config);
  const folders = ["datadir", "plancachedir", "tracelogsdir", "auditlogsdir"].flatMap((name) => [
    `--${name}`,
    `${folder}/${name.slice(0, -"dir".length)}`,
  ]);
  const supervises = program === "memsqld_safe" ? ["--auto-restart", "enable"] : [];
  return [...supervises, ...folders, "--defaults-file", config, "--user", "997"];
}
