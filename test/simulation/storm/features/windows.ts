/** Daily maintenance windows around a clock change. */

import { issuesCommands } from "../../../../controller/cluster/plan/phase-kinds.ts";
import type { Run } from "../../../../controller/cluster/run/model/run.ts";
import { readAdvice } from "../../advised-person.ts";
import { addToClusterFile, type Feature } from "../feature.ts";
import { forgetLostOrders } from "../judges/reused-ids.ts";
import { judgeRestBetweenWindows } from "../judges/windows.ts";
import { drawWindows } from "./draw-windows.ts";

const BOUND_VERBS = ["stop", "restart", "roll", "quiesce", "drain", "patch"];
/** Controllers' clocks differ, and a plan takes a moment. */
const SLACK_MS = 60_000;
/** `--at` names a time this far ahead, if the window then has room. */
const [AHEAD_MS, ROOM_MS] = [90_000, 1_200_000];
const HOUR_MS = 3_600_000;

/** A pause says so, and so does a plan that only the window refuses and that names no other step. */
const asksForWindow = (screen: string): boolean =>
  screen.includes("Resume when the next window opens") ||
  (/^REFUSED by 1 rule\n.*\n +Passes when that window is open/m.test(screen) && !readAdvice(screen));

export const windows: Feature = {
  chance: 0.35,
  disturbs: true,
  setUp({ clusters: [main] }, dice) {
    const { written, spans, beginsMs } = drawWindows(dice, dice.pick([120_000, 1_800_000]));
    addToClusterFile(main, `windows: ${JSON.stringify(written)}`);
    return (site, noteActive) => {
      const { stage } = site;
      const readWall = (): number => stage.clock.nowMs + ((stage.leader ?? stage.controllers[0])?.wallOffsetMs ?? 0);
      const setWall = (wallMs: number): void => {
        for (const one of [...stage.controllers, ...stage.hosts.values()])
          one.wallOffsetMs = wallMs - stage.clock.nowMs;
      };
      const isOpen = (wallMs: number, slackMs = 0): boolean =>
        spans.some(({ opensMs, closesMs }) => opensMs - slackMs <= wallMs && wallMs < closesMs + slackMs);
      const skipToWindow = (besideMs = 0): void => {
        site.say(besideMs === 0 ? "the next window opens" : "it is an hour beside the next window");
        const next = spans.find(({ opensMs }) => opensMs + besideMs > readWall());
        setWall(next ? next.opensMs + besideMs : readWall());
      };
      setWall(beginsMs);
      judgeRestBetweenWindows(site);
      site.isInWindow = () => isOpen(readWall());
      const begun = new Set<string>();
      let isRemoved = false;
      const rolls = new Set<string>();
      forgetLostOrders(stage, rolls);
      stage.witness.onJobEvent.add((event, log) => "steps" in event && event.verb === "roll" && rolls.add(log));
      stage.witness.onEvent.add((_log, _n, event) => {
        if (event.type !== "run-created" || !event.parentJob || rolls.has(event.parentJob.id)) return;
        // Clusters that need each other go down and come up as one piece.
        if (site.needs.includes(event.cluster.name)) begun.add(`${event.parentJob.id} `);
      });
      stage.witness.onEvent.add((log, _n, event) => {
        if (isRemoved) return;
        if (event.type !== "run-created" || event.cluster.name !== site.main.name || event.approval?.is === "armed")
          return;
        const { verb, overrides = [] } = event.plan;
        const acts = event.plan.phases.some((phase) => issuesCommands(phase) && phase.nodes.length > 0);
        // A piece that has begun is finished. A drain takes its host even if the nodes are stopped already.
        const piece = `${event.parentJob?.id ?? log} ${verb === "drain" ? event.options?.nodes : ""}`;
        if (verb === "drain" && isOpen(event.atMs, SLACK_MS)) begun.add(piece);
        if (!BOUND_VERBS.includes(verb) || !acts || event.approval?.is === "autostart") return;
        noteActive();
        if (!begun.has(piece) && !overrides.includes("window") && !isOpen(event.atMs, SLACK_MS))
          site.fault(`window: ${log} began at ${new Date(event.atMs).toISOString()}, outside the windows`);
        begun.add(piece);
      });
      stage.witness.onEvent.add((log, _n, event) => {
        if (event.type !== "run-created" || !event.options?.at || !BOUND_VERBS.includes(event.plan.verb)) return;
        if (event.atMs < Date.parse(event.options.at) - SLACK_MS)
          site.fault(`time: ${log} began before ${event.options.at}`);
      });
      const isPausedElsewhere = ({ run }: { readonly run: Run }): boolean =>
        run.status.is === "paused" && run.cluster.name !== site.main.name;
      return {
        addFlags({ verb, words }, draw) {
          const mayWait = verb !== "quiesce" && !words.some((word) => /--(manual|step|within)$/.test(word));
          const staysOpen = isOpen(readWall()) && isOpen(readWall() + ROOM_MS);
          if (BOUND_VERBS.includes(verb) && verb !== "patch" && mayWait && staysOpen && draw.chance(0.3))
            words.push("--at", new Date(readWall() + AHEAD_MS).toISOString());
          if (!BOUND_VERBS.includes(verb) || (isOpen(readWall()) && verb !== "patch")) return;
          const way = draw.pick(["wait", "in-window", "override", verb === "patch" ? "in-window" : "wait"]);
          if (way === "override") words.push("--override", "window", "--reason", "emergency");
          else if (way === "in-window" && verb !== "quiesce" && !words.some((word) => /--(manual|step)$/.test(word)))
            words.push("--in-window");
          else if (!site.isMoving() && !isOpen(readWall())) skipToWindow();
        },
        disturbances: {
          async "the window closes"() {
            site.say("the window closes");
            setWall(Math.max(readWall(), spans.find(({ closesMs }) => closesMs > readWall())?.closesMs ?? 0));
            // A status repeats its advice for so long.
            await site.pass(10_000);
          },
        },
        async workByHand(screen) {
          if (/Apply wider windows|with wider `windows`/.test(screen) && !isRemoved) {
            isRemoved = true;
            main.scene = { ...main.scene, text: main.scene.text.replace(/^windows: .*\n/m, "") };
            await site.applyFiles();
            return "by hand: the windows are removed, because a host has taken longer than any of them";
          }
          if (!asksForWindow(screen) || isOpen(readWall())) return undefined;
          skipToWindow();
          return "waiting for the window";
        },
        tick() {
          const waits = site.office?.jobs
            .all()
            .flatMap(({ status, steps }) =>
              status.is === "running" ? steps.flatMap(({ waiting }) => waiting?.reason ?? []) : [],
            );
          const isIdle =
            site.office?.openRuns(null).every(isPausedElsewhere) && ![...stage.hosts.keys()].some(site.world.isBusy);
          if (
            isIdle &&
            waits?.some((reason) => reason.startsWith("Waiting for the window")) &&
            stage.clock.nowMs % 20_000 < 1_000
          )
            skipToWindow(dice.pick([0, 0, 0, -HOUR_MS, HOUR_MS]));
          return false;
        },
      };
    };
  },
};
