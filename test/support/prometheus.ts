/** A real Prometheus on loopback, which scrapes the text that the test gives it. */
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { execa } from "execa";

/** `settings`: more keys of its configuration. */
export async function startPrometheus(
  program: string,
  readMetrics: () => string | Promise<string>,
  { scrapeEvery = "1s", settings = {} } = {},
) {
  const exporter = createServer(async (_, response) =>
    response.setHeader("content-type", "text/plain").end(await readMetrics()),
  );
  await once(exporter.listen(0, "127.0.0.1"), "listening");
  const folder = mkdtempSync(join(tmpdir(), "muster-prometheus-"));
  const target = `127.0.0.1:${(exporter.address() as AddressInfo).port}`;
  const job = { job_name: "shop", scrape_interval: scrapeEvery, static_configs: [{ targets: [target] }] };
  writeFileSync(join(folder, "config.yaml"), JSON.stringify({ scrape_configs: [job], ...settings }));
  const flags = ["--config.file=config.yaml", "--storage.tsdb.path=data", "--web.listen-address=127.0.0.1:0"];
  const running = execa(program, flags, { cwd: folder, reject: false });
  const url = await new Promise<string>((resolve, reject) => {
    running.stderr.on("data", (text: Buffer) => {
      const address = /address=(127\.0\.0\.1:[1-9]\d*)/.exec(text.toString())?.[1];
      if (address) resolve(`http://${address}`);
    });
    void running.then(({ stderr }) => reject(new Error(`Prometheus ended before it listened: ${stderr}`)));
  });
  const stop = async () => {
    running.kill("SIGKILL");
    await running;
    exporter.close();
    rmSync(folder, { recursive: true, force: true });
  };
  return { url, stop, [Symbol.asyncDispose]: stop };
}
