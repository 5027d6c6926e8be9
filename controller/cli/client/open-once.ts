/** Opens the session on first use: loading gRPC takes most of the startup time, and offline commands do not need it. */
import type { Settings } from "../context/settings.ts";
import type { FleetSession } from "./session.ts";

export function openOnce({ controller, tls, bearer, book }: Settings): {
  open(): Promise<FleetSession>;
  close(): void;
} {
  let session: FleetSession | null = null;
  return {
    open: async () => {
      if (!session) {
        const { openSession } = await import("./session.ts");
        session = openSession(controller, bearer ?? tls, undefined, book);
      }
      return session;
    },
    close: () => session?.close(),
  };
}
