/** A task is a site's own command, which agent.yaml names. What agents, controllers and the console all know of it. */

export const TASK_NAME = /^[a-z0-9][a-z0-9-]{0,39}$/;
export const TASK_NAME_FIX = "name a task with up to 40 of a-z, 0-9 and -";

/** The options that name a task, in the order in which their tasks run. */
export const HOOK_POINTS = ["before", "whileDown", "byTask", "after"] as const;
export type HookPoint = (typeof HOOK_POINTS)[number];
export const TASK_OPTIONS = [...HOOK_POINTS, "undo"] as const;
type TaskOptions = { readonly [Name in (typeof TASK_OPTIONS)[number]]?: string | undefined };

export const hasTasks = (options: TaskOptions | null | undefined): boolean =>
  TASK_OPTIONS.some((name) => options?.[name]);

export const omitTasks = <Options extends TaskOptions>(options: Options): Options =>
  Object.fromEntries(Object.entries(options).filter(([key]) => !TASK_OPTIONS.some((name) => name === key))) as Options;

export interface TaskAction {
  readonly name: string;
  readonly isUndo: boolean;
}

/** In command ids and phases. No action of a definition has a dot. */
export const formatTaskAction = ({ name, isUndo }: TaskAction): string => `${isUndo ? "undo" : "task"}.${name}`;

export function parseTaskAction(action: string): TaskAction | null {
  const [, kind, name] = /^(task|undo)\.(.+)$/.exec(action) ?? [];
  return name === undefined ? null : { name, isUndo: kind === "undo" };
}

export const nameTask = ({ name, isUndo }: TaskAction): string => `${isUndo ? "undo of" : "task"} ${name}`;

/** What a task is told of its node where Muster knows it. These are parameters of its command, so each must match its pattern. */
const NODE_DETAILS = {
  id: { variable: "MUSTER_NODE_ID", pattern: /^[A-Za-z0-9][A-Za-z0-9-]{0,63}$/ },
  port: { variable: "MUSTER_PORT", pattern: /^[1-9]\d{0,4}$/ },
  data: { variable: "MUSTER_DATA", pattern: /^(?=.{2,1000}$)(\/\w[\w.@+-]*)+$/ },
} as const;
export type NodeDetails = { readonly [Name in keyof typeof NODE_DETAILS]?: string };

/** Without those that are missing, or that a script could misread. */
export function selectNodeDetails(given: Readonly<Record<string, unknown>>): NodeDetails {
  const fitting = Object.entries(NODE_DETAILS).flatMap(([name, { pattern }]) => {
    const value = given[name];
    return typeof value === "string" && pattern.test(value) ? [[name, value]] : [];
  });
  return Object.fromEntries(fitting);
}

export const listDetailVariables = (details: NodeDetails = {}): Record<string, string> =>
  Object.fromEntries(
    Object.entries(details).map(([name, value]) => [NODE_DETAILS[name as keyof NodeDetails].variable, value]),
  );

export const listTaskVariables = (
  cluster: string,
  node: string,
  roles: readonly string[],
  run: string,
): Record<string, string> => ({
  MUSTER_CLUSTER: cluster,
  MUSTER_NODE: node,
  MUSTER_ROLES: roles.join(","),
  MUSTER_RUN: run,
});

interface ListedTask {
  readonly description: string;
  readonly once: boolean;
  readonly hasUndo: boolean;
}

export const listTaskTraits = ({ description, once, hasUndo }: ListedTask): string[] =>
  [once ? "once for the cluster" : "", hasUndo ? "has an undo" : "no undo", description].filter(Boolean);

interface TaskResult {
  readonly job: string;
  readonly atMs: number;
}

/** Nodes with the same result share a row, unless `isByNode`. */
export function groupTaskResults(
  nodes: readonly (TaskResult & Record<"node" | "offered" | "says" | "run", string>)[],
  isByNode = false,
): (TaskResult & { readonly nodes: string[]; readonly result: string })[] {
  const groups = Map.groupBy(nodes, ({ node, offered, says, job, run }) =>
    isByNode ? node : `${offered === "no"} ${says} ${run || job}`,
  );
  return [...groups.values()].map((same) => ({
    nodes: same.map(({ node }) => node),
    result: `${same[0]?.says}${same[0]?.offered === "no" ? "; not in agent.yaml" : ""}`,
    // An older controller names only the job.
    job: same[0]?.run || (same[0]?.job ?? ""),
    atMs: Math.min(...same.map(({ atMs }) => atMs)),
  }));
}
