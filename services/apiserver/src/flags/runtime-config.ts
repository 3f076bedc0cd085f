/** Interprets --runtime-config (upstream: k8s.io/apiserver/pkg/server/resourceconfig). */
import { BUILTIN_RESOURCES, OPTIONAL_RESOURCES, type ResourceDefinition } from "@flotilla/api";

const MATURITIES = ["api/all", "api/ga", "api/beta", "api/alpha"];

/** Returns the keys that select a resource, the most specific one first. */
function listConfigKeys({ group, version, resource }: ResourceDefinition): string[] {
  const groupVersions = group
    ? [`${group}/${version}`]
    : [version, `/${version}`, `api/${version}`];
  const maturity = /alpha|beta/.exec(version)?.[0] ?? "ga";
  return [
    ...groupVersions.map((prefix) => `${prefix}/${resource}`),
    ...groupVersions,
    `api/${maturity}`,
    "api/all",
  ];
}

/** Parses the items key=value. A key alone means true. */
function parse(items: readonly string[]): Map<string, string> {
  const pairs = items.map((item) => item.split("=").map((part) => part.trim()));
  return new Map(pairs.map(([key = "", value]) => [key, value || "true"]));
}

/** Returns the most specific key that is set for a resource. */
const decidingKey = (settings: Map<string, string>, def: ResourceDefinition): string =>
  listConfigKeys(def).find((key) => settings.has(key)) ?? "";

/** Returns why the flag's items can't be applied, or undefined if they can. */
export function runtimeConfigProblem(items: readonly string[]): string | undefined {
  const settings = parse(items);
  const known = new Set([
    ...MATURITIES,
    ...[...BUILTIN_RESOURCES, ...OPTIONAL_RESOURCES].flatMap(listConfigKeys),
  ]);
  for (const [key, value] of settings) {
    if (value !== "true" && value !== "false") return `invalid value ${key}=${value}`;
    if (value === "false" || known.has(key)) continue;
    const optional = new Set(OPTIONAL_RESOURCES.map(({ group, version }) => `${group}/${version}`));
    return `${key} is not implemented; the APIs that can be enabled are: ${[...optional].join(", ")}`;
  }
  // Upstream serves metrics.k8s.io from another server, which this flag doesn't affect.
  const required = BUILTIN_RESOURCES.filter(({ group }) => group !== "metrics.k8s.io");
  const disabling = required
    .map((def) => decidingKey(settings, def))
    .find((key) => settings.get(key) === "false");
  return (
    disabling &&
    `${disabling}=false: APIs that are on by default can't be disabled, because the other components need them`
  );
}

/** Returns the resources that the flag's items enable in addition to the default ones. */
export function enabledResources(items: readonly string[]): ResourceDefinition[] {
  const settings = parse(items);
  return OPTIONAL_RESOURCES.filter((def) => settings.get(decidingKey(settings, def)) === "true");
}
