import { useState } from "preact/hooks";
import { isHostVerb } from "../../../shared/advice/format-request.ts";
import { DURATION_FIX, formatDuration } from "../../../shared/duration-text.ts";
import { OPTION_ROWS, type OptionName, type OptionValues } from "../../../shared/plan-options.ts";
import { TASK_OPTIONS } from "../../../shared/tasks.ts";
import { isHonoured } from "../../../shared/verbs.ts";
import { useReadPart } from "../app/use-read.ts";
import { encoded } from "../live/api.ts";
import type { TaskList } from "../messages.ts";
import type { KnownNames } from "./known-names.ts";
import { NamePicker } from "./name-picker.tsx";
import { nameField, optionsIn, type PlanRequest, readDeadline } from "./plan-options.ts";

interface PlanOptionsFormProps {
  readonly request: PlanRequest;
  readonly known: KnownNames;
  /** The fields no longer say what was planned. */
  readonly edited: () => void;
  readonly change: (next: OptionValues) => void;
}

const TASK_LABELS: Readonly<Record<(typeof TASK_OPTIONS)[number], string>> = {
  before: "Task before each stop",
  whileDown: "Task while a node is down",
  byTask: "Task that restarts the nodes itself",
  after: "Task after a node is back",
  undo: "Undo the tasks of this run",
};

/** Options that a plan may need. They are in the page's address, so that it can be passed on. */
export function PlanOptionsForm({ request: { verb, clusters, options }, known, edited, change }: PlanOptionsFormProps) {
  const plan = (event: SubmitEvent) => {
    event.preventDefault();
    const typed = optionsIn(new FormData(event.currentTarget as HTMLFormElement));
    change(isHostVerb(verb) ? { ...typed, hosts: options.hosts } : typed);
  };
  const only = clusters.length === 1 ? clusters.join() : "";
  const listed = useReadPart<TaskList>(
    "the tasks",
    isHonoured("before", verb) ? `/v1/tasks?cluster=${encoded(only)}` : null,
  );
  const tasks = (listed?.tasks ?? []).filter(({ cluster }) => known.clusters.includes(cluster));
  const offered = tasks.filter(({ nodes }) => nodes.some((node) => node.offered === "yes"));
  const undoable = tasks.flatMap(({ hasUndo, nodes }) => (hasUndo ? nodes.flatMap(({ job }) => job || []) : []));
  const isSet = Object.values({ ...options, hosts: "" })
    .flat()
    .some(Boolean);
  // The controller has chosen the options of a resume, and the form has no field for some of them.
  if (options.resumes) return <p class="about">This plan does what is left of {options.resumes}.</p>;
  return (
    <details class="options" open={isSet || verb === "patch"}>
      <summary>Options</summary>
      <form onSubmit={plan} onInput={edited}>
        <div class="fields">
          {(verb === "patch" || verb === "restart") && (
            <label class="field">
              Maximum number of hosts at once
              <input
                name="parallel"
                type="number"
                min={1}
                placeholder={verb === "patch" ? "10 (in an outage: one, then the rest)" : "1 if a task runs"}
                defaultValue={String(options.parallel || "")}
              />
            </label>
          )}
          {verb === "patch" && <PatchFields options={options} known={known} />}
          {verb === "stop" && (
            <label class="field">
              Deadline
              <input
                name="within"
                placeholder="8 min"
                autocomplete="off"
                defaultValue={options.withinSeconds ? formatDuration(options.withinSeconds * 1000) : ""}
                onInput={({ currentTarget: field }) =>
                  field.setCustomValidity(Number.isNaN(readDeadline(field.value)) ? DURATION_FIX : "")
                }
              />
            </label>
          )}
          {isHostVerb(verb) && (
            <Field
              name="job"
              label="Job name (the same for a drain and its return)"
              example="new-disks"
              names={known.jobs}
              options={options}
            />
          )}
          {(verb === "roll" || verb === "quiesce") && (
            <Picker name="nodes" label="Only these nodes" names={known.nodes} options={options} />
          )}
          {isHonoured("at", verb) && (
            <Field
              name="at"
              label="Earliest start, with time zone"
              example="2027-01-09T22:00:00+01:00"
              names={[]}
              options={options}
            />
          )}
          {isHonoured("soak", verb) && (
            <>
              <Field
                name="soak"
                label="Soak time (how long to watch the first node)"
                example="2m"
                names={["0s", "1m", "5m"]}
                options={options}
              />
              <Field
                name="siteChecks"
                label="Site checks (replace those in the cluster file)"
                example="NAME or none"
                names={["none"]}
                options={options}
              />
            </>
          )}
          {TASK_OPTIONS.filter((name) => isHonoured(name, verb)).map((name) => (
            <Field
              key={name}
              name={name}
              label={TASK_LABELS[name]}
              example={name === "undo" ? "CLUSTER.7" : "its name in agent.yaml"}
              names={[...new Set(name === "undo" ? undoable : offered.map((task) => task.name))]}
              options={options}
            />
          ))}
          {(clusters.length <= 1 || verb === "patch") && (
            <>
              <Picker name="without" label="Leave out these nodes" names={known.nodes} options={options} />
              <LeaderField options={options} known={known} />
            </>
          )}
          <Field
            name="overrides"
            label="Override these rules"
            example="RULE or RULE:NODE"
            names={known.rules}
            options={options}
          />
        </div>
        {OPTION_ROWS.filter(([name, { label }]) => label && isHonoured(name, verb)).map(([name, { label }]) => (
          <label key={name} class="check">
            <input type="checkbox" name={nameField(name)} defaultChecked={options[name] === true} /> {label}
          </label>
        ))}
        {verb === "stop" && <PowerOffFields options={options} known={known} />}
        {options.wholeSite && <input type="hidden" name="site" value="true" />}
        <button type="submit">Update the plan</button>
      </form>
    </details>
  );
}

interface FieldsProps {
  readonly options: OptionValues;
  readonly known: KnownNames;
}

function LeaderField({ options, known }: FieldsProps) {
  const [leader, setLeader] = useState(options.leader);
  return (
    <label class="field">
      The leader, if none is recorded
      <select name={nameField("leader")} value={leader} onInput={(event) => setLeader(event.currentTarget.value)}>
        <option value="">as detected</option>
        {[...new Set([...known.nodes, options.leader])].filter(Boolean).map((node) => (
          <option key={node}>{node}</option>
        ))}
      </select>
    </label>
  );
}

function PatchFields({ options, known }: FieldsProps) {
  const [policy, setPolicy] = useState(options.reboot || "if-needed");
  return (
    <>
      <label class="field">
        Reboot
        <select name="reboot" value={policy} onInput={(event) => setPolicy(event.currentTarget.value)}>
          <option value="if-needed">if needed</option>
          <option>always</option>
          <option>never</option>
        </select>
      </label>
      <Picker name="hosts" label="Only these hosts" names={known.hosts} options={options} />
      <Picker name="outage" label="Accept an outage of these clusters" names={known.clusters} options={options} />
    </>
  );
}

function PowerOffFields({ options, known }: FieldsProps) {
  const [isSet, set] = useState(options.powerOff);
  return (
    <>
      <label class="check">
        <input type="checkbox" name="power-off" checked={isSet} onInput={(event) => set(event.currentTarget.checked)} />{" "}
        Then power the hosts off
      </label>
      {isSet && <Picker name="keepOn" label="Keep these hosts on" names={known.hosts} options={options} />}
    </>
  );
}

interface FieldProps {
  readonly name: OptionName;
  readonly label: string;
  readonly names: readonly string[];
  readonly options: OptionValues;
}

function Picker({ name, label, names, options }: FieldProps) {
  return <NamePicker field={nameField(name)} label={label} names={names} given={[options[name]].flat().map(String)} />;
}

/** Suggests the known names, and takes others too. */
function Field({ name, label, names, example, options }: FieldProps & { readonly example: string }) {
  const value = [options[name]].flat().join(", ");
  return (
    <label class="field">
      {label}
      <input
        name={nameField(name)}
        defaultValue={value}
        placeholder={example}
        list={`known-${name}`}
        autocomplete="off"
        spellcheck={false}
      />
      <datalist id={`known-${name}`}>
        {names.map((one) => (
          <option key={one} value={one} />
        ))}
      </datalist>
    </label>
  );
}
