/** The UPS, and the plans that take the whole site down and up. */
import { BatteryGauge, FIT_TONES } from "../fleet/battery-gauge.tsx";
import { send } from "../live/api.ts";
import { isFleetAdmin } from "../live/session.ts";
import { useStatus } from "../live/status.ts";
import type { Ups } from "../messages.ts";
import { ConfirmButton } from "../parts/confirm-button.tsx";
import { Command, Labelled, Loading, PageFoot, Title } from "../parts/page-parts.tsx";
import { dateAndTime, sentence } from "../parts/sentence.ts";
import { State } from "../parts/state.tsx";
import { linkPlan } from "../plan/plan-options.ts";
import { OpenJobs } from "../run/run-list.tsx";

/** Mains power is good news only if Muster would act without it. */
const evaluatePower = ({ power, armed }: Ups): string =>
  power === "battery" || power === "forced" ? "bad" : power === "mains" && armed ? "good" : "warn";

/** The words of NUT's ups.status. */
const FLAGS: Readonly<Record<string, string>> = {
  OL: "on mains",
  OB: "on battery",
  LB: "battery low",
  RB: "replace the battery",
  CHRG: "charging",
  DISCHRG: "discharging",
  BYPASS: "on bypass",
  CAL: "calibrating",
  OFF: "output off",
  OVER: "overloaded",
  FSD: "forced shutdown",
};

export function PowerPage() {
  const status = useStatus();
  if (!status) return <Loading what="the UPS" />;
  const { ups } = status;
  const names = status.clusters.map(({ name }) => name);
  return (
    <>
      <div class="title-line">
        <Title tab="Power">Power</Title>
        {ups && <State is={ups.armed ? "armed" : "not armed"} />}
      </div>
      {ups ? (
        <UpsState ups={ups} />
      ) : (
        <p class="note">
          No UPS is configured. To set one up: <Command text="muster docs power" />
        </p>
      )}
      <OpenJobs />
      {names.length > 0 && (
        <>
          <h2>The whole site</h2>
          <div class="verbs">
            <a class="button" href={linkPlan("stop", names, { powerOff: true, wholeSite: true })}>
              Power off …<code>muster stop --all --power-off</code>
            </a>
            <a class="button" href={linkPlan("start", names, { powerOn: true, wholeSite: true })}>
              Power on …<code>muster start --all --power-on</code>
            </a>
            <span class="dim">Each button shows a plan first. A power-off can have a deadline.</span>
          </div>
        </>
      )}
      <PageFoot command="muster ups" path="/v1/ups" />
    </>
  );
}

function UpsState({ ups }: { readonly ups: Ups }) {
  const { name, flags, fits, fitSentence, armed, who, reason, atMs, lastVerdict, lastAtMs } = ups;
  const said = `${ups.sentence} ${fitSentence}`;
  return (
    <section aria-label="UPS">
      <p class={`sentence-box ${evaluatePower(ups)}`}>{ups.sentence}</p>
      {name !== "" && <BatteryGauge ups={ups} />}
      {fitSentence && <p class={`note ${FIT_TONES[fits] ?? "warn"}`}>{fitSentence}</p>}
      {ups.alarms
        .filter(({ message }) => !said.includes(message))
        .map(({ reason, message, command }) => (
          <p key={reason} class="note bad">
            {sentence(message)} {command !== "muster ups" && <Command text={command} />}
          </p>
        ))}
      <Labelled
        facts={{
          UPS: name,
          Status: flags.map((flag) => (FLAGS[flag] ? `${FLAGS[flag]} (${flag})` : flag)).join(", "),
          "Logged in to upsd": name && (ups.loggedIn ? "yes" : "no"),
          "upsmon.conf needs": ups.hostsyncSeconds > 0 && <code>HOSTSYNC {ups.hostsyncSeconds}</code>,
          "Supplies power to": ups.clusters.join(", "),
          "Clusters to start again": ups.toStart.join(", "),
          [armed ? "Armed by" : "Disarmed by"]: who && `${who}, ${dateAndTime(atMs)}`,
          Reason: reason,
        }}
      />
      {lastVerdict && (
        <p class="note">
          Last power cut, {dateAndTime(lastAtMs)}: {sentence(lastVerdict)}
        </p>
      )}
      <div class="actions">
        {/* The key closes an open dialog when somebody else arms or disarms: it must not confirm the opposite. */}
        <ArmButton key={String(armed)} ups={ups} />
      </div>
    </section>
  );
}

function ArmButton({ ups }: { readonly ups: Ups }) {
  const [verb, label] = ups.armed ? ["disarm", "Disarm"] : ["arm", "Arm"];
  return (
    <ConfirmButton
      command={`muster ups ${verb}`}
      follows={describeArming(ups)}
      act={(reason) => send("change", `/v1/ups/${verb}`, { reason })}
      reason="optional"
      does={label}
      allowed={isFleetAdmin()}
    >
      {label}
    </ConfirmButton>
  );
}

function describeArming({ armed, phase, power, clusters, powerOff }: Ups): string {
  if (armed && phase !== "idle") return "The jobs of this outage are aborted, and Muster starts nothing again.";
  if (armed) return "In a power cut Muster only reports it, and the databases run until the battery is empty.";
  const does = `stops ${clusters.join(", ")}${powerOff ? " and powers the hosts off" : ""}`;
  const now = power === "battery" ? " The UPS is on battery now, so the stop may begin at once." : "";
  return `In a power cut Muster ${does}, without a maintenance window or further approval. It starts them again when power is back.${now}`;
}
