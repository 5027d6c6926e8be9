/**
 * The real processes of the simulated hosts. Each reads a pipe whose write end the world holds but never uses: it needs no CPU time, and it
 * ends with the world, even after kill -9.
 */
import { execa, type Subprocess } from "execa";
import type { ProcessNews } from "./simulator.ts";

export interface AnyProcess {
  /** A different key means a different process. */
  readonly key: string;
  readonly node: string;
  /** The service that it belongs to; a different run means a different process. Null if it belongs to none. */
  readonly service: { readonly name: string; readonly run: number } | null;
}

export interface Processes<P extends AnyProcess> {
  /** Spawns missing processes and kills unwanted ones. Reports each service's pid at once. */
  see(wanted: readonly P[]): void;
  /** Kills all processes and waits until they are gone. */
  close(): Promise<void>;
}

/** A process, and a function that closes the world's end of its pipe. */
export interface Begun {
  readonly child: Pick<Subprocess, "pid" | "kill"> & Promise<unknown>;
  readonly release: () => void;
}

interface Living extends Begun {
  readonly gone: Promise<void>;
}

export function keepProcesses<P extends AnyProcess>(start: (process: P) => Begun, news: ProcessNews): Processes<P> {
  const living = new Map<string, Living>();
  const dying = new Set<Promise<void>>();

  const kill = (key: string, one: Living) => {
    living.delete(key);
    dying.add(one.gone);
    void one.gone.then(() => dying.delete(one.gone));
    one.child.kill("SIGKILL");
  };

  const begin = (process: P) => {
    const { child, release } = start(process);
    const gone = child.then(() => {
      release();
      if (living.get(process.key)?.child !== child) return;
      living.delete(process.key);
      news.died(serviceOf(process));
    });
    living.set(process.key, { child, gone, release });
    const service = serviceOf(process);
    if (service && child.pid !== undefined) news.spawned(service, child.pid);
  };

  return {
    see: (wanted) => {
      const keys = new Set(wanted.map(({ key }) => key));
      for (const [key, one] of [...living]) if (!keys.has(key)) kill(key, one);
      for (const process of wanted) if (!living.has(process.key)) begin(process);
    },
    close: async () => {
      for (const [key, one] of [...living]) kill(key, one);
      await Promise.all(dying);
    },
  };
}

const serviceOf = ({ node, service }: AnyProcess) => service && { node, service: service.name, run: service.run };

/** The program at `path`, with its path as argv[0], as a /proc scan expects, or with another name. */
export function startWaiting(path: string, cwd: string, argv: readonly string[] = [], argv0 = path): Begun {
  // A separate session: signals to the world's process group do not reach it.
  const child = execa(path, argv, {
    argv0,
    cwd,
    extendEnv: false,
    stdio: ["pipe", "ignore", "ignore"],
    detached: true,
    reject: false,
  });
  return { child, release: () => child.stdin.destroy() };
}
