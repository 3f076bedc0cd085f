// A link to a drill has the flags of `flotilla drill` in its query string:
// "?drill&topic=networking&level=2&seed=7", or "?drill&exam&seed=7".
import type { Level } from "./format.ts";
import type { DrillCommand } from "./view.ts";

export type StartCommand = Extract<DrillCommand, { action: "start" }>;

/** Converts a link's query string to a start command, which the drill runner validates. */
export function parseLink(query: string): StartCommand {
  const values = new URLSearchParams(query);
  const topic = values.get("topic");
  const level = values.get("level");
  const seed = values.get("seed");
  return {
    action: "start",
    ...(values.has("exam") && { exam: true }),
    ...(values.has("cause") && { causes: values.getAll("cause") }),
    ...(topic && { topic }),
    ...(level && { level: Number(level) as Level }),
    ...(seed && { seed: Number(seed) }),
  };
}

/** Formats a start command as a query string. Commands for the same drill give the same string. */
export function formatLink({ exam, causes = [], topic, level = 1, seed }: StartCommand): string {
  const fields = [
    ...causes.map((name) => ["cause", name]),
    ...(topic ? [["topic", topic]] : []),
    ...(exam || causes.length > 0 ? [] : [["level", String(level)]]),
    ...(seed === undefined ? [] : [["seed", String(seed)]]),
  ];
  return [
    exam ? "drill&exam" : "drill",
    new URLSearchParams(fields as [string, string][]).toString(),
  ]
    .filter(Boolean)
    .join("&");
}
