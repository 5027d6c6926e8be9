/** The file that was applied for a cluster. */
import { to } from "../app/router.ts";
import { useRead } from "../app/use-read.ts";
import { encoded } from "../live/api.ts";
import { useStatus } from "../live/status.ts";
import type { AppliedFile } from "../messages.ts";
import { Loading, PageFoot, ProblemNote, Title, Up } from "../parts/page-parts.tsx";

const AGAIN_MS = 10_000;

export function ClusterFilePage({ name }: { readonly name: string }) {
  // The header tells by this stream whether the controller answers.
  useStatus();
  const path = `/v1/clusters/${encoded(name)}/file`;
  const { value: file, problem } = useRead<AppliedFile>(path, AGAIN_MS);
  return (
    <>
      <Up href={to("clusters", name)}>{name}</Up>
      <Title tab={`Cluster file of ${name}`}>Cluster file of {name}</Title>
      {problem && <ProblemNote problem={problem} />}
      {!problem && !file && <Loading what="the file" />}
      {!problem && file && (
        <>
          <p class="about">
            This is version {file.version}, as it was applied. An admin can replace it with <code>muster apply</code>.
          </p>
          {file.warning !== "" && <p class="note warn">{file.warning}</p>}
          {/* biome-ignore lint/a11y/noNoninteractiveTabindex: what scrolls must be reachable by keyboard. */}
          <pre class="file" tabIndex={0}>
            {file.text}
          </pre>
        </>
      )}
      <PageFoot command={`muster cluster show ${name}`} path={path} />
    </>
  );
}
