/** Keeps a fault in one source of notices from silencing the others. */
import type { Logger } from "../../../shared/log.ts";

/** While `read` throws, its last result stands, so that nothing is reported as over. Logs the first fault of a series. */
export function guardSource<Found>(read: () => Found, initial: Found, log: Logger): () => Found {
  let last = initial;
  let hasFailed = false;
  return () => {
    try {
      last = read();
      hasFailed = false;
    } catch (err) {
      if (!hasFailed) log.error({ err }, "cannot find out what to notify of");
      hasFailed = true;
    }
    return last;
  };
}
