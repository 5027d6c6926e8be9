/** `muster trace`: sends a run as a trace to OpenTelemetry. */
import { formatCount } from "../../../shared/text.ts";
import { type MusterCommand, printResult } from "../context/cli-context.ts";

export function addTrace(program: MusterCommand): void {
  program
    .command("trace")
    .summary("send a run as a trace: where its time went")
    .description(
      "Sends the run, its phases and their commands as spans to a collector of OpenTelemetry (OTLP over HTTP, JSON). It works for every run of the journal, and sending it again changes nothing. Headers, such as a token, come from OTEL_EXPORTER_OTLP_HEADERS.",
    )
    .argument("<run>", "CLUSTER.42, or the cluster for its open or last run")
    .requiredOption("--otlp <url>", "the collector; without a path, /v1/traces is added")
    .examples([["muster trace bi-prod.42 --otlp http://localhost:4318", "Jaeger and Tempo take it too"]])
    .perform(async (context, run: string, { otlp }: { readonly otlp: string }) => {
      const { runTrace } = await import("../../api/metrics/trace/run-spans.ts");
      const { sendTrace } = await import("../../api/metrics/trace/send-trace.ts");
      const { wholeLog } = await import("../client/whole-log.ts");
      const log = await wholeLog(await context.fleet(), run);
      const trace = runTrace(log);
      await sendTrace(trace, otlp, process.env.OTEL_EXPORTER_OTLP_HEADERS ?? "");
      const sent = { run: log.run, trace: trace.id, spans: trace.spans.length };
      return printResult(
        context,
        sent,
        () => `Sent ${sent.run} with ${formatCount(sent.spans, "span")}: trace ${sent.trace}`,
      );
    });
}
