/** Aborts what is still open of a job, so that its undo can start. */
import { ApiError, encoded, isUnanswered, lookUp, problemOf, send } from "../live/api.ts";
import type { FollowUp } from "../messages.ts";
import { isJobId } from "../run/ask-button.tsx";

const ABORT_CHECKS = 10;
const ABORT_CHECK_MS = 500;

/** If a command keeps its run open, the start that follows is refused, and says so. */
export async function abortBeforeUndo(jobId: string, reason: string): Promise<void> {
  const listOpen = async (): Promise<string[]> => (await lookUp<FollowUp>(`/v1/runs/${encoded(jobId)}/undo`)).open;
  try {
    for (const id of await listOpen())
      await send("change", `/v1/${isJobId(id) ? "orders" : "runs"}/${encoded(id)}/abort`, { reason });
    for (let checks = 0; checks < ABORT_CHECKS && (await listOpen()).length > 0; checks += 1)
      await new Promise((resolve) => setTimeout(resolve, ABORT_CHECK_MS));
  } catch (error) {
    const problem = problemOf(error);
    if (!isUnanswered(problem)) throw error;
    const remedy = `The undo has not begun, but ${jobId} may have been aborted. Press the button again.`;
    throw new ApiError({ ...problem, remedy, mayHaveActed: true });
  }
}
