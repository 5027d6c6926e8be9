/** Reads the id of a node's command: CLUSTER.NUMBER/phase/node/action/attempt. */

interface NodeCommand {
  readonly run: string;
  readonly cluster: string;
  readonly number: number;
  readonly node: string;
  readonly action: string;
  readonly attempt: number;
}

export function readNodeCommand(id: string): NodeCommand {
  const [run = "", , node = "", action = "", attempt = ""] = id.split("/");
  const dot = run.lastIndexOf(".");
  const number = Number(run.slice(dot + 1));
  return { run, cluster: run.slice(0, dot), number, node, action, attempt: Number.parseInt(attempt, 10) };
}
