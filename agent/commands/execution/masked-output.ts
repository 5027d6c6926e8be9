/** Hides this host's secrets in a command's output before it leaves the host. */
import { findSecretUse } from "../../../shared/definition/host-options.ts";
import type { HostRules } from "../resolve-command.ts";
import type { Chunk, OutputFile } from "./output.ts";

/** Hosts decide these files, so they are also known for a command that an earlier agent process started. */
export function listSecretFiles({ definitions, pinnedOptions }: HostRules): string[] {
  return [...definitions].flatMap(([product, definition]) => [
    ...findSecretUse(definition, pinnedOptions[product] ?? {}).files,
  ]);
}

/** Like `output.read`, with the same offsets. The last bytes are withheld until it is known that they do not begin a secret. */
export function readMasked(
  output: Pick<OutputFile, "read" | "size">,
  offset: number,
  secrets: readonly string[],
  ended: boolean,
): Chunk {
  if (secrets.length === 0) return output.read(offset);
  const margin = Math.max(...secrets.map((secret) => Buffer.byteLength(secret)));
  const first = output.read(Math.max(0, offset - margin));
  // One read stops where the file was truncated.
  const bytes = Buffer.concat([first.bytes, output.read(first.offset + first.bytes.length).bytes]);
  for (const secret of secrets)
    for (let at = bytes.indexOf(secret); at >= 0; at = bytes.indexOf(secret, at + 1))
      bytes.fill("*", at, at + Buffer.byteLength(secret));
  const isAll = ended && first.offset + bytes.length >= output.size();
  const from = Math.max(offset, first.offset);
  return {
    offset: from,
    bytes: bytes.subarray(from - first.offset, isAll ? bytes.length : Math.max(0, bytes.length - margin)),
  };
}
