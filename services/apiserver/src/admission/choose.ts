import { FlagError } from "@flotilla/process";
import { aggregate } from "../request/errors.ts";
import type { AdmissionPlugin } from "./plugin.ts";
import { type AdmissionDeps, PLUGINS } from "./plugins/index.ts";

/** Upstream does this outside of admission, so users can neither name it nor turn it off. */
const ALWAYS = new Set(["RBACEscalation"]);
/** Upstream's plug-in for a kind that this server does not have. Turning it on or off is accepted and changes nothing. */
const NOTHING_TO_DO = "ClusterTrustBundleAttest";
/**
 * Upstream's plug-ins that are missing here. Turning one on is an error, so that nobody relies on it; turning it off is fine. The list of
 * plug-ins comes first, so a name may stay here when somebody adds its plug-in.
 */
const MISSING = ["EventRateLimit", "ImagePolicyWebhook", "NamespaceAutoProvision", "PodNodeSelector", "PodTolerationRestriction"];

/**
 * Returns the plug-ins that run by default or are turned on, without those that are turned off.
 * @throws FlagError with upstream's message for a name that no plug-in has, or that is both turned on and off.
 */
export function enabledPlugins(deps: AdmissionDeps, enable: readonly string[], disable: readonly string[]): AdmissionPlugin[] {
  const all = PLUGINS.map(({ create, byDefault }) => ({ plugin: create(deps), byDefault }));
  const names = new Set([...all.map(({ plugin }) => plugin.name), NOTHING_TO_DO].filter((name) => !ALWAYS.has(name)));
  const missing = new Set(MISSING.filter((name) => !names.has(name)));
  const known = new Set([...names, ...missing]);
  const errors = [
    ...enable.filter((name) => missing.has(name)).map((name) => `enable-admission-plugins plugin ${JSON.stringify(name)} is not available`),
    ...unknown("enable", enable, known),
    ...unknown("disable", disable, known),
  ];
  const both = [...new Set(enable)].filter((name) => disable.includes(name)).sort();
  if (both.length > 0) errors.push(`[${both.join(" ")}] in enable-admission-plugins and disable-admission-plugins overlapped`);
  if (errors.length > 0) throw new FlagError(aggregate(errors));
  return all
    .filter(({ plugin, byDefault }) => (byDefault || enable.includes(plugin.name)) && !disable.includes(plugin.name))
    .map(({ plugin }) => plugin);
}

const unknown = (flag: string, given: readonly string[], names: ReadonlySet<string>): string[] =>
  given.filter((name) => !names.has(name)).map((name) => `${flag}-admission-plugins plugin ${JSON.stringify(name)} is unknown`);
