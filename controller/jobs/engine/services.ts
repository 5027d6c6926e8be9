/** The services that start jobs without a person. A kind of job provides them, and the server runs them. */
import type { UpsConfig } from "../../../shared/config/ups.ts";
import { MusterError } from "../../../shared/errors.ts";
import type { Ups } from "../../../shared/wire/generated/muster/controller/v1/Ups.ts";
import type { AutostartStatus } from "../../health/autostart-status.ts";
import { describeMissingUps, NO_UPS_STATE, type UpsReading } from "../../store/ups-state.ts";

export interface UpsApi {
  /** Describes the UPS. It also answers if none is configured. */
  describe(): Ups;
  /** Throws not-leader, ups-not-ready. */
  arm(who: string, reason: string): Promise<void>;
  disarm(who: string, reason: string): Promise<void>;
}

export interface AutostartApi {
  /** What autostart does or waits for; null if the cluster has none. */
  describe(cluster: string): AutostartStatus | null;
}

export interface UpsAnswer {
  readonly reading: UpsReading | null;
  readonly loggedIn: boolean;
  /** Why there is no reading or no login; empty if nothing is wrong. */
  readonly problem: string;
}

export interface UpsPort {
  /** Logs in or out as asked, then reads. Has a deadline and never rejects. */
  poll(logIn: boolean): Promise<UpsAnswer>;
  close(): void;
}

export interface UpsSetup {
  readonly config: UpsConfig;
  /** The connection to the UPS. The default is a client of NUT (Network UPS Tools). */
  readonly port?: UpsPort;
}

export interface Services {
  readonly ups: UpsApi & {
    /** Polls the UPS until the controller stops, also on a standby. */
    watch(): Promise<void>;
    /** Call it when this controller begins to lead. */
    takeOver(): Promise<void>;
    runMainLoop(): Promise<void>;
  };
  readonly autostart: AutostartApi & { runMainLoop(): Promise<void> };
}

const doNothing = (): Promise<void> => Promise.resolve();
const refuseUps = (): Promise<void> => Promise.reject(new MusterError("ups-not-ready", "no kind of job watches a UPS"));

/** What stands in for a service that no kind provides. */
export const IDLE_SERVICES: Services = {
  ups: {
    describe: () => describeMissingUps(NO_UPS_STATE),
    arm: refuseUps,
    disarm: refuseUps,
    watch: doNothing,
    takeOver: doNothing,
    runMainLoop: doNothing,
  },
  autostart: { describe: () => null, runMainLoop: doNothing },
};
