// What the page shows, as the part of its address after "#": "at=1760000000000&on=member/cp1". A copied address shows the same moment.
import type { Selected } from "./page.ts";

export interface Place {
  /** The moment that is shown. Undefined: now. */
  at?: number;
  /** The moment with which it is compared. */
  with?: number;
  /** What is selected. */
  on?: Selected;
}

export function readPlace(hash: string): Place {
  const values = new URLSearchParams(hash.replace(/^#/, ""));
  const moment = (name: string) => {
    const value = Number(values.get(name) ?? Number.NaN);
    return value > 0 ? value : undefined;
  };
  const on = values.get("on");
  const [at, compared] = [moment("at"), moment("with")];
  return {
    ...(at !== undefined && { at }),
    ...(compared !== undefined && { with: compared }),
    ...(on?.includes("/") && { on: on as Selected }),
  };
}

export function writePlace(place: Place): string {
  const parts = Object.entries(place).flatMap(([name, value]) =>
    value === undefined ? [] : [`${name}=${typeof value === "number" ? Math.round(value) : encodeURI(value)}`],
  );
  return parts.length > 0 ? `#${parts.join("&")}` : "";
}
