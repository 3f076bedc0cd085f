import { DEFAULT_SETTINGS, type TracingSettings } from "@flotilla/tracing/settings.ts";

/** Converts the pairs of --tracing to the fields of a TracingConfiguration. Returns undefined if there are none, so that tracing is off. */
export function tracingOf(pairs: Readonly<Record<string, string>>): TracingSettings | undefined {
  if (Object.keys(pairs).length === 0) return undefined;
  const fields = Object.entries(pairs).map(([name, text]) => [name, /^-?\d+$/.test(text) ? Number(text) : text]);
  return { ...DEFAULT_SETTINGS, ...Object.fromEntries(fields) };
}
