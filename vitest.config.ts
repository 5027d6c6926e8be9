import { fileURLToPath } from "node:url";
import { defineConfig } from "vitest/config";
import LongestFirst from "./test/setup/longest-first.ts";
import { CURRENT_STAGE, listStageFiles } from "./test/setup/stages.ts";

export default defineConfig({
  test: {
    include: CURRENT_STAGE ? listStageFiles(process.cwd(), CURRENT_STAGE) : ["test/**/*.test.ts"],
    // Half a minute to minutes each, on a machine with nothing else to do: npm run long.
    // On a cluster of real databases, which takes minutes to boot: npm run lab -- test CLUSTER.
    exclude: [
      ...(process.env.MUSTER_LONG || CURRENT_STAGE ? [] : ["test/long/**"]),
      ...(process.env.MUSTER_LAB ? [] : ["test/lab/*/**"]),
    ],
    tags: [
      {
        name: "long",
        description: "A slow variant of the tests beside it. npm test runs it only if its file is named.",
      },
    ],
    // Node runs the sources as it does outside tests. Vite would transform each file first, and make every use of an import a call.
    experimental: { viteModuleRunner: false, nodeLoader: false },
    setupFiles: ["setup/share-compiled", ...(process.env.MUSTER_LAB ? ["lab/make-whole"] : [])].map((name) =>
      fileURLToPath(new URL(`test/${name}.ts`, import.meta.url)),
    ),
    pool: "forks",
    // A worker for each file would take half a second of CPU time to start: a quarter of the suite. What a file changes in its process
    // (environment, globals) it must therefore restore.
    isolate: false,
    // Simulations create many objects that live for a moment: with a larger young generation, garbage collection takes a sixth of the time.
    execArgv: ["--max-semi-space-size=64"],
    // Real servers and agents run beside the tests, and much of the time they only wait: more workers than this make them slow, and time out
    // on a small machine.
    maxWorkers: 4,
    sequence: { sequencer: LongestFirst },
    // Limits against hanging, not measures: a busy machine may be many times slower than a quiet one.
    testTimeout: 300_000,
    hookTimeout: 120_000,
    expect: { poll: { timeout: 60_000 } },
    // Of the tests' own processes: what only a daemon that they start runs is not counted.
    coverage: {
      provider: "v8",
      include: ["{agent,controller,shared}/**/*.ts"],
      exclude: ["**/generated/**", "**/*.d.ts", "controller/{console,rehearsal/simulator}/**"],
      reporter: ["text-summary", "html"],
      reportOnFailure: true,
    },
    reporters: ["stage-reporter", "closing-line"].map((name) =>
      fileURLToPath(new URL(`test/setup/${name}.ts`, import.meta.url)),
    ),
  },
});
