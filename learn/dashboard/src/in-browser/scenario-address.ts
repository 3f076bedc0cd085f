import type { DashboardDeps } from "../state/deps.ts";

/** The fragment of a scenario link: "scenario=…", followed by the view state. */
const SCENARIO = /^#?scenario=([^&]*)&?/;

/**
 * Reads the scenario from the URL and preserves it there, so that a reload restarts the same
 * scenario.
 */
export function createScenarioAddress(
  location: Location,
  replace: (to: string) => void,
): DashboardDeps["address"] & { scenario: string | undefined } {
  const packed = SCENARIO.exec(location.hash)?.[1];
  return {
    scenario: packed && decodeURIComponent(packed),
    read: () => location.hash.replace(SCENARIO, "#"),
    write(hash) {
      const viewState = hash.replace("#", "");
      const parts = [packed && `scenario=${packed}`, viewState].filter(Boolean).join("&");
      replace(parts ? `#${parts}` : location.pathname + location.search);
    },
    href: () => location.href,
  };
}
