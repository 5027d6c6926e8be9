/** Reads the id of a node's command: CLUSTER.NUMBER/phase/node/action/attempt. */

interface NodeCommand {
  readonly run: string;
  readonly cluster: string;
  readonly number: number;
  readonly node: string;
  readonly action: string;
}

export function readNodeCommand(id: string): NodeCommand {
  const [run = "", , node = "", action = ""] = id.split("/");
  const dot = run.lastIndexOf(".");
  return { run, cluster: run.slice(0, dot), number: Number(run.slice(dot + 1)), node, action };
}
