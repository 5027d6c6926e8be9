/** Whether nothing is left to do for a step of a job, going by its state in the API. A failed step is not finished: a resume repeats it. */
export const isStepFinished = ({ state }: { readonly state?: string | undefined }): boolean =>
  state === "done" || state === "unneeded" || state === "skipped";
