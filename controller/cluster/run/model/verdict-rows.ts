/** A verdict is a headline and a few rows. It contains no advice, because it is stored and the cluster changes. Pure. */

export interface VerdictRow {
  /** Empty for the headline. */
  readonly label: "" | "Done" | "Left" | "Nodes" | "Task" | "Note";
  readonly text: string;
}

export const toRows = (label: VerdictRow["label"], texts: readonly string[]): VerdictRow[] =>
  texts.map((text) => ({ label, text }));

const PREFIXES: Readonly<Record<VerdictRow["label"], string>> = {
  "": "",
  Done: "Done: ",
  Left: "Left: ",
  Nodes: "Nodes: ",
  Task: "Task ",
  Note: "",
};

/** Joins the rows of a verdict into one line, for lists, logs and programs. */
export const joinRows = (rows: readonly VerdictRow[]): string =>
  rows.map(({ label, text }) => PREFIXES[label] + text).join(". ");
