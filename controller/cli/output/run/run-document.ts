/** A run as JSON: id, state and verdict first, then everything else. */
import type { Run } from "../../../../shared/wire/generated/muster/controller/v1/Run.ts";

export interface RunDocument extends Omit<Run, "id"> {
  readonly run: string;
}

export function runDocument({ id, state, verdict, ...rest }: Run): RunDocument {
  return { run: id, state, verdict, ...rest };
}
