import type { Ports } from "../state/ports.ts";

/** The fragment of a scenario link: "scenario=…", followed by the view state. */
const SCENARIO = /^#?scenario=([^&]*)&?/;

/** Reads the scenario from the URL and preserves it there, so that a reload restarts the same scenario. */
export function addressOf(place: Location, replace: (to: string) => void): Ports["address"] & { scenario: string | undefined } {
  const packed = SCENARIO.exec(place.hash)?.[1];
  return {
    scenario: packed && decodeURIComponent(packed),
    read: () => place.hash.replace(SCENARIO, "#"),
    write(hash) {
      const shown = hash.replace("#", "");
      const parts = [packed && `scenario=${packed}`, shown].filter(Boolean).join("&");
      replace(parts ? `#${parts}` : place.pathname + place.search);
    },
    whole: () => place.href,
  };
}
