import type { Ports } from "../state/ports.ts";

/** What comes after "#" in a link with a scenario: "scenario=…", and behind it what the page shows. */
const SCENARIO = /^#?scenario=([^&]*)&?/;

/** Reads the scenario from the page's address, and keeps it there, so that the cluster begins anew when the page is loaded again. */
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
