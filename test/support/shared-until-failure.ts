/**
 * One set of processes for several tests of a file, because starting them takes longer than many a test. After a failed test the next one
 * gets new ones, so that it does not fail too.
 */
import { afterAll, onTestFailed } from "vitest";

type Create<T> = () => Promise<T>;

/** Returns a function that runs a test's body on what exists, or on what `create` returns. */
export function sharedUntilFailure<T extends AsyncDisposable>() {
  let current: T | null = null;
  const strike = async () => {
    const last = current;
    current = null;
    await last?.[Symbol.asyncDispose]();
  };
  afterAll(strike);
  return async (create: Create<T>, body: (shared: T, isNew: boolean) => Promise<void>): Promise<void> => {
    // Also called after a timeout, which the body does not notice.
    onTestFailed(strike);
    const isNew = current === null;
    current ??= await create();
    await body(current, isNew);
  };
}
