import { FieldErrors } from "@flotilla/api";
import { ConfigFileError, readConfigFile } from "@flotilla/api/custom/config-file.ts";
import type { Instance, Plugin } from "../plugin.ts";
import type { PluginSet, ProfileDocument } from "./document.ts";
import { FIXED_POINTS } from "./schema.ts";

/**
 * Plugins in the order in which they run, each with the weight of its score. A plugin with weight 0
 * doesn't score.
 */
export type WeightedPlugins = readonly { plugin: Plugin; weight: number }[];

/** Settings for the pods that request one scheduler by its name. */
export interface Profile {
  schedulerName: string;
  plugins: WeightedPlugins;
  /** Whether pods of lower priority may be preempted. */
  preempts: boolean;
  /**
   * Filtering stops once this percentage of all nodes has proved feasible. 0 means that it depends
   * on the cluster's size.
   */
  nodesToScorePercent: number;
}

const PREEMPTION = "DefaultPreemption";
/** Upstream's plugins at extension points that cannot be changed here. */
const FIXED_PLUGINS = ["PrioritySort", "SchedulingGates", "DefaultBinder"];

const has = (set: PluginSet["disabled"], name: string) =>
  (set ?? []).some((each) => each.name === name || each.name === "*");

/**
 * Applies a profile of the configuration file to the default plugins.
 * @throws ConfigFileError that names the field
 */
export function buildProfile(
  document: ProfileDocument,
  path: string,
  defaults: WeightedPlugins,
  nodesToScorePercent: number,
): Profile {
  const errors = new FieldErrors();
  const { plugins = {}, pluginConfig = [], schedulerName } = document;
  const known = [...defaults.map(({ plugin }) => plugin.name), PREEMPTION, ...FIXED_PLUGINS];
  checkNames(plugins, path, known, errors);

  const multiPoint = plugins["multiPoint"] ?? {};
  const filter = plugins["filter"] ?? {};
  const score = plugins["score"] ?? {};
  const postFilterSet = plugins["postFilter"] ?? {};

  const isOn = (set: PluginSet, name: string, { byDefault }: { byDefault: boolean }) =>
    find(set, name) !== undefined || (byDefault && !has(set.disabled, name));

  const configured = defaults.flatMap(({ plugin, weight }) => {
    const { name } = plugin;
    const general = isOn(multiPoint, name, { byDefault: true });
    const filters = isOn(filter, name, { byDefault: general });
    const scores = isOn(score, name, { byDefault: general });
    if (!filters && !scores) return [];

    const given = find(score, name)?.weight || find(multiPoint, name)?.weight || weight;
    const configuredPlugin = withArgs(plugin, pluginConfig, `${path}.pluginConfig`);
    const filtering = isOn(postFilterSet, name, { byDefault: true })
      ? configuredPlugin
      : withoutPostFilter(configuredPlugin);
    return [
      { plugin: filters ? filtering : scoringOnly(configuredPlugin), weight: scores ? given : 0 },
    ];
  });

  for (const [i, { name }] of pluginConfig.entries()) {
    const plugin = defaults.find((each) => each.plugin.name === name)?.plugin;
    if (!plugin) {
      errors.notSupported(`${path}.pluginConfig[${i}].name`, name, known);
    } else if (!plugin.settings) {
      errors.forbidden(`${path}.pluginConfig[${i}]`, `${name} has no arguments here`);
    }
  }
  if (!errors.empty) throw new ConfigFileError("the scheduler's configuration", errors);

  return {
    schedulerName,
    plugins: configured,
    preempts: isOn(postFilterSet, PREEMPTION, {
      byDefault: isOn(multiPoint, PREEMPTION, { byDefault: true }),
    }),
    nodesToScorePercent: document.percentageOfNodesToScore ?? nodesToScorePercent,
  };
}

const find = (set: PluginSet, name: string) => set.enabled?.find((each) => each.name === name);

function checkNames(
  plugins: NonNullable<ProfileDocument["plugins"]>,
  path: string,
  known: string[],
  errors: FieldErrors,
): void {
  for (const [point, set] of Object.entries(plugins)) {
    const at = `${path}.plugins.${point}`;
    for (const list of ["enabled", "disabled"] as const) {
      for (const [i, { name }] of (set?.[list] ?? []).entries()) {
        if (!known.includes(name) && !(name === "*" && list === "disabled")) {
          errors.notSupported(`${at}.${list}[${i}].name`, name, known);
        }
      }
    }
    const isFixed = (FIXED_POINTS as readonly string[]).includes(point);
    if (isFixed && set?.disabled?.length) {
      errors.forbidden(
        `${at}.disabled`,
        "what runs at this point cannot be switched off by itself",
      );
    }
  }
}

/** Returns the plugin without its filter, so that it only scores nodes. */
function scoringOnly(plugin: Plugin): Plugin {
  return {
    ...plugin,
    begin(cycle): Instance {
      const { beforeScores, score, normalize } = plugin.begin(cycle);
      return { beforeScores, score, normalize };
    },
  };
}

function withoutPostFilter(plugin: Plugin): Plugin {
  return { ...plugin, begin: (cycle) => ({ ...plugin.begin(cycle), postFilter: () => undefined }) };
}

function withArgs(
  plugin: Plugin,
  config: NonNullable<ProfileDocument["pluginConfig"]>,
  path: string,
): Plugin {
  const at = config.findIndex(({ name }) => name === plugin.name);
  if (at < 0 || !plugin.settings) return plugin;
  const { schema, apply } = plugin.settings;
  // The file may contain the type of the arguments. We don't need it, since it follows from the
  // plugin's name.
  const { apiVersion: _version, kind: _kind, ...args } = config[at]?.args ?? {};
  return {
    ...plugin,
    begin: apply(readConfigFile(JSON.stringify(args), schema, `${path}[${at}].args`)),
  };
}
