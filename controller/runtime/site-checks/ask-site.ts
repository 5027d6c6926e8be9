/** Calls a site check from controller.yaml: an HTTP URL, or a Prometheus query. A check that does not answer fails. */

import { z } from "zod";
import type { SiteChecksConfig } from "../../../shared/config/site-checks.ts";
import { tryOr } from "../../../shared/errors.ts";
import { sanitize } from "../../../shared/parsers/sanitize.ts";
import { shortenText } from "../../../shared/shorten-text.ts";
import { describeError } from "../../../shared/text.ts";
import type { SiteAnswer } from "../../cluster/run/base/decision.ts";
import { callOutside, RefusedError, readSecret } from "../agents/call-outside.ts";

const ANSWER_BYTES = 1024 * 1024;
const MAX_CHARACTERS = 300;

/** These say nothing about what was asked: the login is wrong, or the service is busy. */
const NO_VERDICT = [401, 407, 408, 429];

/** Calls the named check for a cluster. Never rejects. */
export type AskSite = (check: string, cluster: string, ticket?: string) => Promise<SiteAnswer>;

export const connectSiteChecks =
  (checks: SiteChecksConfig): AskSite =>
  async (name, cluster, ticket = "") => {
    const check = Object.hasOwn(checks, name) ? checks[name] : undefined;
    if (!check) return { failure: "controller.yaml has no check of that name", waitsMs: 0, isMissing: true };
    const fail = (text: string, isRejected: boolean): SiteAnswer => ({
      ...{ failure: shortenText(sanitize(text), MAX_CHARACTERS), waitsMs: check.waits },
      ...(isRejected && { isRejected }),
    });
    try {
      const failure = await findFailure(check, cluster, ticket);
      return failure === null ? { failure, waitsMs: check.waits } : fail(failure, true);
    } catch (error) {
      const status = error instanceof RefusedError ? error.httpStatus : 0;
      return fail(describeError(error), status >= 400 && status < 500 && !NO_VERDICT.includes(status));
    }
  };

/** Passes every check without calling it, because a rehearsal calls nothing outside itself. */
export const passInRehearsal: AskSite = async () => ({ failure: null, waitsMs: 0, isRehearsed: true });

async function findFailure(
  { url, query, tokenFile }: SiteChecksConfig[string],
  cluster: string,
  ticket: string,
): Promise<string | null> {
  // Even in its encoded form, such a part of a path would lead to another page.
  if (/^\.{1,2}$/.test(ticket)) return `"${ticket}" cannot be a ticket`;
  const target = new URL(
    url.replaceAll("{cluster}", cluster).replaceAll("{ticket}", encodeURIComponent(ticket.toWellFormed())),
  );
  const token = tokenFile === undefined ? null : readSecret(tokenFile);
  const secrets = [token ?? "", ...target.searchParams.values()];
  const request = {
    method: "GET",
    secrets,
    headers: token === null ? {} : { authorization: `Bearer ${token}` },
  } as const;
  if (query === undefined) return await callOutside({ ...request, url: target.href }).then(() => null);
  target.pathname = `${target.pathname.replace(/\/$/, "")}/api/v1/query`;
  if (query.includes("{ticket}") && !/^[\w.:/#-]*$/.test(ticket))
    return "a ticket with such characters cannot stand in a query";
  target.searchParams.set("query", query.replaceAll("{cluster}", cluster).replaceAll("{ticket}", ticket));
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

/** Throws if the answer tells nothing. */
function evaluateSamples(text: string): string | null {
  const { data: answer } = answerSchema.safeParse(tryOr((): unknown => JSON.parse(text), null));
  if (!answer) throw new Error("the answer is neither an instant vector nor a scalar of Prometheus");
  if (answer.warnings[0]) throw new Error(`the result may be incomplete: ${answer.warnings[0]}`);
  const samples = answer.data.result;
  if (samples.length === 0) return "the query returns no sample";
  const failed = samples.find(({ value: [, value] }) => !Number(value.replace("Inf", "Infinity")));
  if (!failed) return null;
  const labels = Object.entries(failed.metric).map(([label, value]) => `${label}=${JSON.stringify(value)}`);
  return `the query returns ${failed.value[1]}${labels.length > 0 ? ` for {${labels.join(", ")}}` : ""}`;
}
