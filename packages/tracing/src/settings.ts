/**
 * Where a component sends its spans, and how many traces it begins (TracingConfiguration of
 * k8s.io/component-base).
 */
export interface TracingSettings {
  /**
   * The collector's address for OTLP over gRPC without TLS: "host:port", "dns:///host:port" or
   * "unix:///path".
   */
  endpoint: string;
  /**
   * How many of a million spans without a parent are sampled. Other spans are sampled if their
   * parent is.
   */
  samplingRatePerMillion: number;
}

/** Identifies a process in its spans. */
export interface TracedService {
  /** The resource attribute service.name. */
  name: string;
  /** The resource attribute service.instance.id. Defaults to the hostname. */
  instance?: string | undefined;
}

export const MILLION = 1_000_000;
export const DEFAULT_SETTINGS: TracingSettings = {
  endpoint: "localhost:4317",
  samplingRatePerMillion: 0,
};

const HOST_AND_PORT = /^(?:dns:\/\/\/?)?((?:[\w.-]+|\[[\da-f:.]+\]):[1-9]\d*)$/i;

/**
 * Converts an endpoint to a URL, such as "http://localhost:4317". Returns undefined if it is
 * invalid.
 */
export function collectorUrl(endpoint: string): string | undefined {
  const address = HOST_AND_PORT.exec(endpoint)?.[1];
  const url = endpoint.startsWith("unix:///") ? endpoint : address && `http://${address}`;
  return url && URL.canParse(url) ? url : undefined;
}

/** Returns why this is not an endpoint, or undefined if it is one. */
export const endpointProblem = (endpoint: unknown): string | undefined =>
  typeof endpoint === "string" && collectorUrl(endpoint)
    ? undefined
    : "must be HOST:PORT, dns:///HOST:PORT or unix:///PATH";

/** Returns why this is not a sampling rate per million, or undefined if it is one. */
export function samplingRateProblem(rate: unknown): string | undefined {
  if (typeof rate !== "number" || !Number.isInteger(rate)) return "must be an integer";
  if (rate < 0) return "sampling rate must be positive";
  return rate > MILLION
    ? "sampling rate per million must be less than or equal to one million"
    : undefined;
}

/**
 * Validates the fields of a TracingConfiguration, all of which are optional. Returns one message
 * that lists every error, or undefined.
 */
export function settingsProblem(fields: Readonly<Record<string, unknown>>): string | undefined {
  const problems: string[] = [];
  for (const [name, value] of Object.entries(fields)) {
    if (!Object.hasOwn(DEFAULT_SETTINGS, name)) {
      problems.push(`unknown field "${name}"`);
      continue;
    }
    const problem = name === "endpoint" ? endpointProblem(value) : samplingRateProblem(value);
    if (problem) problems.push(`${name}: Invalid value: ${JSON.stringify(value)}: ${problem}`);
  }
  return problems.length > 0 ? problems.join("; ") : undefined;
}

/**
 * Converts the name=value pairs of a flag, without validating them. Returns undefined if there are
 * none, so that tracing is off.
 */
export function settingsOfPairs(
  pairs: Readonly<Record<string, string>>,
): TracingSettings | undefined {
  if (Object.keys(pairs).length === 0) return undefined;
  const fields = Object.entries(pairs).map(([name, text]) => [
    name,
    /^-?\d+$/.test(text) ? Number(text) : text,
  ]);
  return { ...DEFAULT_SETTINGS, ...Object.fromEntries(fields) };
}
