import { FieldErrors } from "@flotilla/api";
import { ConfigFileError, readConfigFile } from "@flotilla/api/custom/config-file.ts";
import type { ConfigurationDocument, ProfileDocument } from "./document.ts";
import { buildProfile, type Profile, type WeightedPlugins } from "./profile.ts";
import { CONFIGURATION_SCHEMA } from "./schema.ts";

export interface Configuration {
  document: ConfigurationDocument;
  profiles: Profile[];
}

/** Returns the only profile of a scheduler that runs without a configuration file. */
export const plainProfile = (schedulerName: string, plugins: WeightedPlugins): Profile => ({
  schedulerName,
  plugins,
  preempts: true,
  nodesToScorePercent: 0,
});

/**
 * Parses the file given by `--config`, a KubeSchedulerConfiguration.
 * @throws ConfigFileError that names every wrong field
 */
export function readConfiguration(text: string, plugins: WeightedPlugins): Configuration {
  const document = readConfigFile<ConfigurationDocument>(
    text,
    CONFIGURATION_SCHEMA,
    "the scheduler's configuration",
  );

  const errors = new FieldErrors();
  const { podInitialBackoffSeconds: first, podMaxBackoffSeconds: longest } = document;
  if (longest < first) {
    errors.invalid(
      "podMaxBackoffSeconds",
      longest,
      "must be greater than or equal to PodInitialBackoffSeconds",
    );
  }

  const names = new Set<string>();
  for (const [i, { schedulerName }] of document.profiles.entries()) {
    if (names.has(schedulerName)) errors.duplicate(`profiles[${i}].schedulerName`, schedulerName);
    names.add(schedulerName);
  }
  if ((document.extenders ?? []).filter(({ bindVerb }) => bindVerb).length > 1) {
    errors.invalidOmitValue("extenders", "found multiple extenders implementing bind");
  }
  if (!errors.empty) throw new ConfigFileError("the scheduler's configuration", errors);

  const ignored = (document.extenders ?? []).flatMap(({ managedResources = [] }) =>
    managedResources.filter((r) => r.ignoredByScheduler),
  );
  const profiles = document.profiles.map((profile, i) => {
    const complete = withIgnoredResources(
      profile,
      ignored.map(({ name }) => name),
    );
    return buildProfile(
      complete,
      `profiles[${i}]`,
      plugins,
      document.percentageOfNodesToScore ?? 0,
    );
  });

  return { document, profiles };
}

/** Makes the NodeResourcesFit plugin ignore resources that are managed only by an extender. */
function withIgnoredResources(
  profile: ProfileDocument,
  resources: readonly string[],
): ProfileDocument {
  if (resources.length === 0) return profile;
  const FIT = "NodeResourcesFit";
  const config = profile.pluginConfig ?? [];
  const given = config.find(({ name }) => name === FIT)?.args ?? {};
  const args = {
    ...given,
    ignoredResources: [
      ...((given["ignoredResources"] as string[] | undefined) ?? []),
      ...resources,
    ],
  };
  return {
    ...profile,
    pluginConfig: [...config.filter(({ name }) => name !== FIT), { name: FIT, args }],
  };
}
