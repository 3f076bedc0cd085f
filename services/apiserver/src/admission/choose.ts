import { FlagError } from "@flotilla/process";
import { aggregate } from "../request/errors.ts";
import type { AdmissionPlugin } from "./plugin.ts";
import { type AdmissionDeps, PLUGINS } from "./plugins/index.ts";

/**
 * Plugins that no flag enables or disables, because upstream does their work outside of admission.
 */
const ALWAYS_ENABLED = new Set(["RBACEscalation"]);
/**
 * An upstream plugin for a kind that this server does not serve. Enabling or disabling it is a
 * no-op.
 */
const NOOP_PLUGIN = "ClusterTrustBundleAttest";
/**
 * Upstream plugins that are not implemented. Enabling one is an error, so that nobody relies on it;
 * disabling it is fine. PLUGINS takes precedence, so a name may stay here after its plugin is
 * added.
 */
const UNIMPLEMENTED = [
  "EventRateLimit",
  "ImagePolicyWebhook",
  "NamespaceAutoProvision",
  "PodNodeSelector",
  "PodTolerationRestriction",
];

/**
 * Returns the default and explicitly enabled plugins, minus the disabled ones.
 * @throws FlagError with upstream's message for an unknown plugin, or one that is both enabled and
 *   disabled.
 */
export function enabledPlugins(
  deps: AdmissionDeps,
  enable: readonly string[],
  disable: readonly string[],
): AdmissionPlugin[] {
  const all = PLUGINS.map(({ create, byDefault }) => ({ plugin: create(deps), byDefault }));

  const names = new Set(
    [...all.map(({ plugin }) => plugin.name), NOOP_PLUGIN].filter(
      (name) => !ALWAYS_ENABLED.has(name),
    ),
  );
  const missing = new Set(UNIMPLEMENTED.filter((name) => !names.has(name)));
  const known = new Set([...names, ...missing]);

  const errors = [
    ...enable
      .filter((name) => missing.has(name))
      .map((name) => `enable-admission-plugins plugin ${JSON.stringify(name)} is not available`),
    ...unknown("enable", enable, known),
    ...unknown("disable", disable, known),
  ];
  const both = [...new Set(enable)].filter((name) => disable.includes(name)).sort();
  if (both.length > 0) {
    errors.push(
      `[${both.join(" ")}] in enable-admission-plugins and disable-admission-plugins overlapped`,
    );
  }
  if (errors.length > 0) throw new FlagError(aggregate(errors));

  return all
    .filter(
      ({ plugin, byDefault }) =>
        (byDefault || enable.includes(plugin.name)) && !disable.includes(plugin.name),
    )
    .map(({ plugin }) => plugin);
}

const unknown = (
  flag: string,
  requested: readonly string[],
  names: ReadonlySet<string>,
): string[] =>
  requested
    .filter((name) => !names.has(name))
    .map((name) => `${flag}-admission-plugins plugin ${JSON.stringify(name)} is unknown`);
