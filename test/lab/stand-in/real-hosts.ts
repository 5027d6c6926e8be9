/**
 * Processes and ports that a simulator wants, on real hosts: parts begin each other (part.py). A process descends from the
 * start command that runs on its host, so that it inherits what a real server would. Without one, the host's own part begins it.
 */
import { chmodSync, rmSync } from "node:fs";
import type { Server } from "node:net";
import { join } from "node:path";
import type { keepHosts } from "../../../controller/rehearsal/simulator/hosts.ts";
import type { AnyPort } from "../../../controller/rehearsal/simulator/ports.ts";
import type { AnyProcess } from "../../../controller/rehearsal/simulator/processes.ts";
import { acceptParts, type Part } from "./parts.ts";
import { realEvents } from "./real-events.ts";

/** The part that lives as long as its host. */
export const HOST = "host";
/** A child of a start command, which lives as long as that command. */
const STARTER = "starter";

/** How a process is begun. */
export interface Beginning {
  readonly argv: readonly string[];
  readonly user: string;
  /** The service that begins it, if its node has that. */
  readonly supervisor?: string | undefined;
}

/** `server`: the service that has its node's ports. */
export function keepRealHosts(
  dir: string,
  server: string,
  beginningOf: (process: AnyProcess) => Beginning,
): typeof keepHosts {
  return (_config, news, { serve }) => {
    const real = realEvents(news);
    const hosts = new Map<string, Part>();
    const starters = new Map<string, Part>();
    const parts = new Map<string, Part>();
    const beginning = new Map<string, Part>();
    const answering = new Map<string, Promise<string>>();
    let wanted: readonly AnyProcess[] = [];
    let ports: readonly AnyPort[] = [];
    const wantedAs = (key: string) => wanted.find((process) => process.key === key);

    const findParent = (process: AnyProcess, supervisor: string | undefined): Part | undefined => {
      const above =
        supervisor && wanted.find(({ node, service }) => node === process.node && service?.name === supervisor);
      return above ? parts.get(above.key) : (starters.get(process.node) ?? hosts.get(process.node));
    };
    const dismissStarter = (part: Part): void => {
      if (starters.get(part.node) === part) starters.delete(part.node);
      if (part.unit === STARTER) part.exit(0);
    };
    const settle = async () => {
      for (const process of wanted) {
        const { supervisor, ...how } = beginningOf(process);
        const parent = hosts.has(process.node) && findParent(process, supervisor);
        if (!parent || parts.has(process.key) || beginning.has(process.key)) continue;
        beginning.set(process.key, parent);
        parent.begin({ key: process.key, ...how });
      }
      for (const [key, part] of parts) {
        const process = wantedAs(key);
        if (!process) part.exit(0);
        else if (process.service?.name === server) part.serve(await portsOf(process.node));
      }
    };
    const portsOf = async (node: string) => {
      const own = ports.filter((port) => port.node === node);
      return Object.fromEntries(await Promise.all(own.map(async (port) => [port.port, await answers(port)])));
    };
    const answers = (port: AnyPort) => {
      const path = join(dir, `${port.node}-${port.port}-${port.serves}`);
      const opened = answering.get(path) ?? listen(serve(port as Parameters<typeof serve>[0]), path);
      answering.set(path, opened);
      return opened;
    };

    const began = (part: Part) => {
      if (part.unit === HOST) {
        hosts.set(part.node, part);
        real.fault(part.node, "dead-host", false);
        // Its answer lets systemd start the other units.
        void part.lives();
      } else if (part.unit === STARTER) {
        starters.set(part.node, part);
        void part.lives();
      } else {
        beginning.delete(part.key);
        parts.set(part.key, part);
        const { service } = wantedAs(part.key) ?? {};
        if (service) news.spawned({ node: part.node, service: service.name, run: service.run }, part.pid);
      }
      void settle();
    };
    const ended = async (part: Part) => {
      if (part.unit === STARTER) return dismissStarter(part);
      if (part.unit === HOST) {
        hosts.delete(part.node);
        for (const [key, parent] of beginning) if (parent.node === part.node) beginning.delete(key);
        real.fault(part.node, "dead-host", true);
        return;
      }
      // After a power cut all processes of a host are gone, one by one.
      const hasPower = await hosts.get(part.node)?.lives();
      const { service } = wantedAs(part.key) ?? {};
      if (service && hasPower) news.died({ node: part.node, service: service.name, run: service.run });
      parts.delete(part.key);
    };

    // A signal that asks any other program than a starter to stop is none of the product's ways: it goes on.
    const accepting = acceptParts(join(dir, "parts"), { began, ended, askedToStop: dismissStarter });
    return {
      see: async (now) => {
        [wanted, ports] = [now.processes, now.ports];
        await accepting;
        await settle();
      },
      close: async () => {
        await (await accepting)();
      },
    };
  };
}

/** Resolves with the path once it answers there, to every user. */
export async function listen(server: Server, path: string): Promise<string> {
  rmSync(path, { force: true });
  await new Promise<void>((resolve, reject) => server.once("error", reject).listen(path, resolve));
  chmodSync(path, 0o777);
  return path;
}
