import type { AdmissionAttributes } from "../plugin.ts";
import type { Subject } from "./check.ts";
import { formatLevel, LABEL, MODES, type Policy, PRIVILEGED, sameLevel } from "./policy.ts";

/** The PodSecurity section of --admission-control-config-file. */
export interface PodSecuritySettings {
  /** The policy of namespaces without labels. A label replaces one value of it. */
  defaults: Policy;
  /**
   * Requests that aren't checked: by their user, by the pod's RuntimeClass, or by the namespace.
   */
  exemptions: {
    usernames: readonly string[];
    runtimeClasses: readonly string[];
    namespaces: readonly string[];
  };
}

export const NO_SETTINGS: PodSecuritySettings = {
  defaults: { enforce: PRIVILEGED, audit: PRIVILEGED, warn: PRIVILEGED },
  exemptions: { usernames: [], runtimeClasses: [], namespaces: [] },
};

/**
 * Returns why a request is exempt, in the words of upstream's audit annotation, or undefined if it
 * has to be checked.
 */
export function findExemption(
  { exemptions }: PodSecuritySettings,
  { namespace, user }: Pick<AdmissionAttributes, "namespace" | "user">,
  subject?: Subject,
): "namespace" | "user" | "runtimeClass" | undefined {
  if (exemptions.namespaces.includes(namespace)) return "namespace";
  if (exemptions.usernames.includes(user.name)) return "user";
  const runtimeClass = subject?.spec?.runtimeClassName;
  return runtimeClass && exemptions.runtimeClasses.includes(runtimeClass)
    ? "runtimeClass"
    : undefined;
}

/**
 * Returns a warning if the labels of an exempt namespace specify a non-default policy, since they
 * have no effect.
 */
export function ignoredLabels(
  { defaults }: PodSecuritySettings,
  name: string,
  policy: Policy,
  labels: Record<string, string> = {},
): string[] {
  const checking = MODES.filter((mode) => policy[mode].level !== "privileged");
  const isDefault = (mode: keyof Policy) =>
    checking.includes(mode)
      ? sameLevel(policy[mode], defaults[mode])
      : defaults[mode].level === "privileged";
  if (checking.length === 0 || MODES.every(isDefault)) return [];
  const labeled = checking.filter(
    (mode) => LABEL + mode in labels || `${LABEL}${mode}-version` in labels,
  );
  const policyText = labeled.map((mode) => `${mode}=${formatLevel(policy[mode])}`).join(", ");
  return [
    `namespace ${JSON.stringify(name)} is exempt from Pod Security, and the policy (${policyText}) will be ignored`,
  ];
}
