/** Long loops that let the event loop turn, so that calls and the lease's heartbeat do not wait for their end. */

import type { Clock } from "./clock.ts";
import { isLarge } from "./cluster/cluster.ts";

/** Several loops may take a slice in the same turn. The loops of a small cluster end within their first. */
const SLICE_MS = 15;
/** A busy event loop would starve a loop whose caller has a deadline, so its slices grow once it is late. */
const LATE_SLICE_MS = 100;

/** Anything may change between two slices. `clock`: real time, even in a rehearsal. */
export async function visitInSlices<Item>(
  clock: Pick<Clock, "now" | "sleep">,
  items: Iterable<Item>,
  visit: (item: Item) => void,
  lateAfterMs = Number.POSITIVE_INFINITY,
): Promise<void> {
  let beganMs = clock.now();
  const lateAtMs = beganMs + lateAfterMs;
  for (const item of items) {
    if (clock.now() - beganMs >= (beganMs < lateAtMs ? SLICE_MS : LATE_SLICE_MS)) {
      await clock.sleep(0);
      beganMs = clock.now();
    }
    visit(item);
  }
}

/** Separates two pieces of work on all nodes of a large cluster. It takes a timer for other timers and I/O to get their turn. */
export async function yieldIfLarge(
  clock: Pick<Clock, "sleep">,
  cluster: { readonly nodes: readonly unknown[] },
): Promise<void> {
  if (isLarge(cluster)) await clock.sleep(1);
}
