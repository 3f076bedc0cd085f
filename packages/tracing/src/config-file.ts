import { readFileSync } from "node:fs";
import { FlagError, type FlagSpecs, type Flags } from "@flotilla/process/flags.ts";
import { parse } from "yaml";
import { DEFAULT_SETTINGS, settingsProblem, type TracingSettings } from "./settings.ts";

export const TRACING_FILE_FLAG = {
  "tracing-config-file": {
    type: "string",
    isFile: true,
    help: "File with a TracingConfiguration, which turns on OpenTelemetry tracing.",
  },
} as const satisfies FlagSpecs;

const API_VERSIONS = ["v1", "v1beta1", "v1alpha1"].map(
  (version) => `apiserver.config.k8s.io/${version}`,
);

/**
 * Reads the file of --tracing-config-file. Returns undefined without that flag.
 * @throws FlagError that names the file and its errors
 */
export function readTracingFile({
  "tracing-config-file": path,
}: Flags<typeof TRACING_FILE_FLAG>): TracingSettings | undefined {
  if (!path) return undefined;
  try {
    return parseTracingFile(readFileSync(path, "utf8"));
  } catch (error) {
    throw new FlagError(`failed to read tracing config ${path}: ${(error as Error).message}`, {
      cause: error,
    });
  }
}

/**
 * Parses a TracingConfiguration in YAML or JSON (KEP-647), and fills in the defaults.
 * @throws Error if it is invalid
 */
export function parseTracingFile(text: string): TracingSettings {
  const { apiVersion, kind, ...given } = { ...parse(text) };
  if (kind !== "TracingConfiguration") throw new Error('kind: must be "TracingConfiguration"');
  if (!API_VERSIONS.includes(apiVersion)) {
    throw new Error(`apiVersion: must be one of ${API_VERSIONS.join(", ")}`);
  }
  const fields = Object.fromEntries(Object.entries(given).filter(([, value]) => value !== null));
  const problem = settingsProblem(fields);
  if (problem) throw new Error(problem);
  return { ...DEFAULT_SETTINGS, ...fields };
}
