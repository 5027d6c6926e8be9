/** Node saves its compile cache when a process ends. Saved after each file, the other workers and the tests' child processes use it too. */
import { flushCompileCache } from "node:module";
import { beforeAll } from "vitest";

beforeAll(() => flushCompileCache());
