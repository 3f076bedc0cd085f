// The view state, encoded in the URL fragment: "at=1760000000000&on=member/cp1". A copied URL shows
// the same time.
import type { Selected } from "./dashboard.ts";

export const VIEWS = ["nodes", "workloads", "pods", "election"] as const;
/** What the main area shows. */
export type View = (typeof VIEWS)[number];

export interface ViewState {
  /** The view in the main area. The default is the nodes. */
  view?: View;
  /** The displayed time, or undefined for the live view. */
  at?: number;
  /** The time to compare with. */
  with?: number;
  /** The selected entry or link. */
  on?: Selected;
}

export function parseViewState(hash: string): ViewState {
  const values = new URLSearchParams(hash.replace(/^#/, ""));
  const parseTime = (name: string) => {
    const value = Number(values.get(name) ?? Number.NaN);
    return value > 0 ? value : undefined;
  };
  const on = values.get("on");
  const at = parseTime("at");
  const compared = parseTime("with");
  const view = VIEWS.find((name) => name === values.get("view"));
  return {
    ...(view && { view }),
    ...(at !== undefined && { at }),
    ...(compared !== undefined && { with: compared }),
    ...(on?.includes("/") && { on: on as Selected }),
  };
}

export function formatViewState(viewState: ViewState): string {
  const parts = Object.entries(viewState)
    .filter(([, value]) => value !== undefined)
    .map(
      ([name, value]) =>
        `${name}=${typeof value === "number" ? Math.round(value) : encodeURI(value)}`,
    );
  return parts.length > 0 ? `#${parts.join("&")}` : "";
}
