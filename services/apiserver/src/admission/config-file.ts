import { readFile } from "node:fs/promises";
import { dirname, resolve } from "node:path";
import { readConfigFile } from "@flotilla/api/custom/config-file.ts";
import { choice, list, object } from "@flotilla/api/custom/schema-parts.ts";
import { LEVELS, type Policy, parseLevelVersion } from "./pod-security/policy.ts";
import { NO_SETTINGS, type PodSecuritySettings } from "./pod-security/settings.ts";

/** The settings of plugins that come from the file of --admission-control-config-file. */
export interface PluginSettings {
  podSecurity: PodSecuritySettings;
}

const text = { type: "string" };
const texts = { ...list(text), default: [] };

/**
 * The schema of a plugin's entry in the file. Only PodSecurity is configurable. Settings for other
 * plugins are rejected rather than silently ignored.
 */
const plugin = object(
  {
    name: choice("PodSecurity"),
    path: text,
    configuration: { type: "object", "x-kubernetes-preserve-unknown-fields": true },
  },
  ["name"],
);

const FILE = object(
  {
    apiVersion: choice("apiserver.config.k8s.io/v1", "apiserver.k8s.io/v1alpha1"),
    kind: choice("AdmissionConfiguration"),
    plugins: { ...list(plugin), default: [] },
  },
  ["apiVersion", "kind"],
);

const level = { ...choice(...LEVELS), default: "privileged" };
const version = { ...text, pattern: "^(latest|v1\\.(0|[1-9][0-9]*))$", default: "latest" };
const defaults = {
  enforce: level,
  "enforce-version": version,
  audit: level,
  "audit-version": version,
  warn: level,
  "warn-version": version,
};

const POD_SECURITY = object(
  {
    apiVersion: choice(
      ...["v1", "v1beta1", "v1alpha1"].map(
        (each) => `pod-security.admission.config.k8s.io/${each}`,
      ),
    ),
    kind: choice("PodSecurityConfiguration"),
    defaults: { ...object(defaults), default: {} },
    exemptions: {
      ...object({ usernames: texts, runtimeClasses: texts, namespaces: texts }),
      default: {},
    },
  },
  ["apiVersion", "kind"],
);

interface AdmissionDocument {
  plugins: { name: string; path?: string; configuration?: object }[];
}

interface PodSecurityDocument {
  defaults: Record<keyof Policy | `${keyof Policy}-version`, string>;
  exemptions: PodSecuritySettings["exemptions"];
}

/**
 * Reads the admission configuration and the files it references, relative to its directory.
 * @throws ConfigFileError listing each invalid field; Error if a file can't be read
 */
export async function readPluginSettings(path: string): Promise<PluginSettings> {
  const { plugins } = readConfigFile<AdmissionDocument>(
    await readFile(path, "utf8"),
    FILE,
    `the admission configuration ${path}`,
  );
  const plugin = plugins.find(({ name }) => name === "PodSecurity");
  let content: string;
  if (plugin?.configuration) {
    content = JSON.stringify(plugin.configuration);
  } else if (plugin?.path) {
    content = await readFile(resolve(dirname(path), plugin.path), "utf8");
  } else {
    return { podSecurity: NO_SETTINGS };
  }
  const { defaults, exemptions } = readConfigFile<PodSecurityDocument>(
    content,
    POD_SECURITY,
    "the configuration of PodSecurity",
  );
  const of = (mode: keyof Policy) => parseLevelVersion(defaults[mode], defaults[`${mode}-version`]);
  return {
    podSecurity: {
      defaults: { enforce: of("enforce"), audit: of("audit"), warn: of("warn") },
      exemptions,
    },
  };
}
