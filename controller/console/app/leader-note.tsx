/** A standby shows everything and changes nothing: this leads on to the controller that leads. */
import { session } from "../live/session.ts";
import { address } from "./router.ts";

export function LeaderNote() {
  const now = session.value;
  if (!now || now.leads) return null;
  const path = encodeURIComponent(`/${address.value.parts.map(encodeURIComponent).join("/")}`);
  return (
    <p class="note warn" role="status">
      {now.controller} stands by: it shows everything and changes nothing.{" "}
      {now.leader !== "" && <a href={`/v1/leader?path=${path}`}>Open the leading controller</a>}
    </p>
  );
}
