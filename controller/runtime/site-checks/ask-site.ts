/** Calls a site check from controller.yaml: an HTTP URL, or a Prometheus query. A check that does not answer fails. */

import { z } from "zod";
import type { SiteChecksConfig } from "../../../shared/config/site-checks.ts";
import { tryOr } from "../../../shared/errors.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import { shortenText } from "../../../shared/shorten-text.ts";
import { describeError } from "../../../shared/text.ts";
import type { SiteAnswer } from "../../cluster/run/base/decision.ts";
import { callOutside, readSecret } from "../agents/call-outside.ts";

const ANSWER_BYTES = 1024 * 1024;
const MAX_CHARACTERS = 300;

/** Calls the named check for a cluster. Never rejects. */
export type AskSite = (check: string, cluster: string) => Promise<SiteAnswer>;

export const connectSiteChecks =
  (checks: SiteChecksConfig): AskSite =>
  async (name, cluster) => {
    const check = Object.hasOwn(checks, name) ? checks[name] : undefined;
    if (!check) return { failure: "controller.yaml has no check of that name", waitsMs: 0, isMissing: true };
    const failure = await findFailure(check, cluster).catch(describeError);
    return { failure: failure === null ? null : shortenText(sanitize(failure), MAX_CHARACTERS), waitsMs: check.waits };
  };

/** Passes every check without calling it, because a rehearsal calls nothing outside itself. */
export const passInRehearsal: AskSite = async () => ({ failure: null, waitsMs: 0, isRehearsed: true });

async function findFailure(
  { url, query, tokenFile }: SiteChecksConfig[string],
  cluster: string,
): Promise<string | null> {
  const target = new URL(url.replaceAll("{cluster}", cluster));
  const token = tokenFile === undefined ? null : readSecret(tokenFile);
  const secrets = [token ?? "", ...target.searchParams.values()];
  const request = {
    method: "GET",
    secrets,
    headers: token === null ? {} : { authorization: `Bearer ${token}` },
  } as const;
  if (query === undefined) return await callOutside({ ...request, url: target.href }).then(() => null);
  target.pathname = `${target.pathname.replace(/\/$/, "")}/api/v1/query`;
  target.searchParams.set("query", query.replaceAll("{cluster}", cluster));
  return evaluateSamples(await callOutside({ ...request, url: target.href, answerBytes: ANSWER_BYTES }));
}

const sampleValue = z.tuple([z.number(), z.string()]);
const answerSchema = z.object({
  status: z.literal("success"),
  warnings: z.array(z.string()).default([]),
  data: z.discriminatedUnion("resultType", [
    z.object({ resultType: z.literal("scalar"), result: sampleValue.transform((value) => [{ metric: {}, value }]) }),
    z.object({
      resultType: z.literal("vector"),
      result: z.array(z.object({ metric: z.record(z.string(), z.string()), value: sampleValue })),
    }),
  ]),
});

function evaluateSamples(text: string): string | null {
  const { data: answer } = answerSchema.safeParse(tryOr((): unknown => JSON.parse(text), null));
  if (!answer) return "the answer is neither an instant vector nor a scalar of Prometheus";
  if (answer.warnings[0]) return `the result may be incomplete: ${answer.warnings[0]}`;
  const samples = answer.data.result;
  if (samples.length === 0) return "the query returns no sample";
  const failed = samples.find(({ value: [, value] }) => !Number(value.replace("Inf", "Infinity")));
  if (!failed) return null;
  const labels = Object.entries(failed.metric).map(([label, value]) => `${label}=${JSON.stringify(value)}`);
  return `the query returns ${failed.value[1]}${labels.length > 0 ? ` for {${labels.join(", ")}}` : ""}`;
}
