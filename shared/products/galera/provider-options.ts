/** Parses `wsrep_provider_options`. Pure. */
import type { Variables } from "../../inspection/inspection.ts";

export const parseProviderOptions = (text = ""): Variables =>
  Object.fromEntries(
    text.split(";").map((pair) => {
      const [name = "", ...value] = pair.split("=");
      return [name.trim(), value.join("=").trim()];
    }),
  );
