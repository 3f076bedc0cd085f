/**
 * A metric family in the Prometheus text format, for values that are read on each scrape and have
 * per-sample timestamps.
 */
export interface Family {
  name: string;
  help: string;
  type: "counter" | "gauge";
  samples: Sample[];
}

export interface Sample {
  labels: Record<string, string>;
  value: number;
  atMs?: number;
}

export const EXPOSITION = "text/plain; version=0.0.4; charset=utf-8";

const quote = (text: string): string =>
  text.replaceAll("\\", "\\\\").replaceAll('"', '\\"').replaceAll("\n", "\\n");

/** Formats metrics as text. A metric without samples is omitted. */
export function exposition(families: readonly Family[]): string {
  return families
    .filter(({ samples }) => samples.length > 0)
    .map(
      ({ name, help, type, samples }) =>
        `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n${samples.map((sample) => line(name, sample)).join("")}`,
    )
    .join("");
}

function line(name: string, { labels, value, atMs }: Sample): string {
  const pairs = Object.entries(labels).map(([label, text]) => `${label}="${quote(text)}"`);
  const time = atMs === undefined ? "" : ` ${Math.round(atMs)}`;
  return `${name}${pairs.length > 0 ? `{${pairs.join(",")}}` : ""} ${value}${time}\n`;
}
