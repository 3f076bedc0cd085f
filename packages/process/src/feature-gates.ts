import { OFF_BY_DEFAULT, ON_BY_DEFAULT, REMOVED } from "./known-gates.ts";

/**
 * Returns upstream's error message if the gate values are invalid, or undefined. Flotilla behaves
 * as if each gate were locked to its default.
 * @param optional the gates of a component that can be changed
 */
export function featureGateProblem(
  gates: Readonly<Record<string, string>>,
  optional: readonly string[] = [],
): string | undefined {
  for (const [name, value] of Object.entries(gates)) {
    const byDefault = ON_BY_DEFAULT.includes(name) || REMOVED.includes(name);
    const isOptional = optional.includes(name);
    if (!byDefault && !isOptional && !OFF_BY_DEFAULT.includes(name)) {
      return `unrecognized feature gate: ${name}`;
    }
    if (!/^(true|false|t|f|1|0)$/i.test(value)) {
      return `invalid value of ${name}=${value}, use true or false`;
    }

    // AllBeta=false would turn off the beta features that are on by default.
    if (name === "AllBeta") {
      return "cannot set feature gate AllBeta, Flotilla only has the defaults";
    }
    if (isOn(value) !== byDefault && !isOptional) {
      return `cannot set feature gate ${name} to ${value}, feature is locked to ${byDefault}`;
    }
  }
  return undefined;
}

/**
 * Returns whether a gate that defaults to true is enabled.
 * @param value the user's setting, if any
 */
export const isOn = (value = "true"): boolean => /^(true|t|1)$/i.test(value);
