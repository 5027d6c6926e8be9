/** The tasks that a cluster's hosts offer, and how each last ended on its nodes. */

import { groupTaskResults, listTaskTraits } from "../../../shared/tasks.ts";
import { to } from "../app/router.ts";
import { useReadPart } from "../app/use-read.ts";
import { encoded } from "../live/api.ts";
import type { TaskInfo, TaskList } from "../messages.ts";
import { dateAndTime } from "../parts/sentence.ts";
import { type Column, Table } from "../parts/table.tsx";

/** Each reading asks every host of the cluster. */
const AGAIN_MS = 30_000;

type Row = ReturnType<typeof groupTaskResults>[number];

const TONES: Readonly<Record<string, string>> = { done: "good", open: "busy", unknown: "warn", failed: "bad" };

const listColumns = (task: TaskInfo): Column<Row>[] => [
  { heading: "Nodes", cell: ({ nodes }) => nodes.join(", ") },
  {
    heading: "Last result",
    cell: ({ nodes, result }) => {
      const tone = TONES[task.nodes.find(({ node }) => node === nodes[0])?.result ?? ""];
      return <span class={tone ? `state ${tone}` : "dim"}>{result}</span>;
    },
  },
  { heading: "Run", cell: ({ job }) => job && <a href={to("runs", job)}>{job}</a> },
  { heading: "Began", cell: ({ atMs }) => (atMs === 0 ? "" : dateAndTime(atMs)) },
];

export function ClusterTasks({ cluster }: { readonly cluster: string }) {
  const value = useReadPart<TaskList>("the tasks", `/v1/tasks?cluster=${encoded(cluster)}`, AGAIN_MS);
  if (!value?.tasks.length) return null;
  return (
    <>
      <h2>Tasks</h2>
      {value.tasks.map((task) => (
        <Task key={task.name} task={task} />
      ))}
    </>
  );
}

function Task({ task }: { readonly task: TaskInfo }) {
  return (
    <>
      <p>
        <strong>{task.name}</strong> <span class="dim">{listTaskTraits(task).join(" · ")}</span>
      </p>
      <Table
        of={`results of ${task.name}`}
        columns={listColumns(task)}
        rows={groupTaskResults(task.nodes)}
        keyOf={({ nodes }) => nodes.join()}
      />
    </>
  );
}
