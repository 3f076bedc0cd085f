import { jsonEqual } from "../json-equal.ts";
import { isObject } from "../schema/conform.ts";
import { FLAG_OF, ONLY } from "./fields.ts";

export { FLAG_OF };

/** Converts fields whose form differs from the form that their flag takes. */
// biome-ignore lint/suspicious/noExplicitAny: JSON whose shape is known only at run time
const FORMATTERS: Readonly<Record<string, (value: any) => string>> = {
  evictionHard: thresholds,
  evictionSoft: thresholds,
  tracing: (fields: object) => plain({ samplingRatePerMillion: 0, ...fields }),
  registerWithTaints: (taints: { key: string; value?: string; effect: string }[]) =>
    taints.map(({ key, value, effect }) => `${key}${value ? `=${value}` : ""}:${effect}`).join(","),
  shutdownGracePeriodByPodPriority: (
    steps: { priority: number; shutdownGracePeriodSeconds: number }[],
  ) =>
    steps
      .map(
        ({ priority, shutdownGracePeriodSeconds }) => `${priority}=${shutdownGracePeriodSeconds}`,
      )
      .join(","),
};

/**
 * In these fields, an empty value is not the same as none. For example, it turns the health port
 * off, and tracing on.
 */
const NULLABLE = [
  "evictionHard",
  "healthzPort",
  "imageGCHighThresholdPercent",
  "imageGCLowThresholdPercent",
  "resolvConf",
  "tracing",
];

function thresholds(map: Record<string, string>): string {
  return Object.entries(map)
    .map(([signal, value]) => `${signal}<${value}`)
    .join(",");
}

/**
 * Converts the fields of a KubeletConfiguration to flags by name. Missing and empty fields get the
 * flags' defaults, as upstream. `problems` lists each unknown field and unsupported value.
 */
export function toKubeletFlags(configuration: object): {
  flags: Map<string, string>;
  problems: string[];
} {
  const flags = new Map<string, string>();
  const problems: string[] = [];

  const visit = (value: unknown, field: string): void => {
    const flag = Object.hasOwn(FLAG_OF, field) && FLAG_OF[field];
    if (flag) {
      const isSignificant = NULLABLE.includes(field) && value !== null && value !== undefined;
      const isSet = !isEmpty(value) || isSignificant;
      if (field === "tracing" && value !== null && !isObject(value)) {
        problems.push("tracing: must be an object");
      } else if (isSet && !canFormat(field, value)) {
        problems.push(`${field}: its value has the wrong type`);
      } else if (isSet) {
        flags.set(flag, (FORMATTERS[field] ?? plain)(value));
      }
    } else if (Object.hasOwn(ONLY, field) && ONLY[field]) {
      if (isEmpty(value) || ONLY[field].some((allowed) => jsonEqual(allowed, value))) return;
      const known = ONLY[field].map((allowed) => JSON.stringify(allowed)).join(" or ");
      problems.push(
        `${field}: ${JSON.stringify(value)} is not supported${known ? `, only ${known}` : ""}`,
      );
    } else if (
      isObject(value) &&
      [...Object.keys(FLAG_OF), ...Object.keys(ONLY)].some((known) => known.startsWith(`${field}.`))
    ) {
      for (const [name, child] of Object.entries(value)) visit(child, `${field}.${name}`);
    } else {
      problems.push(`unknown field "${field}"`);
    }
  };

  for (const [name, value] of Object.entries(configuration)) visit(value, name);
  return { flags, problems };
}

const LISTS_OF_OBJECTS = ["registerWithTaints", "shutdownGracePeriodByPodPriority"];

/** Returns whether a value is flat enough for a flag, whose parser checks the rest. */
function canFormat(field: string, value: unknown): boolean {
  const isFlat = (each: unknown) =>
    Object.values(each ?? {}).every((member) => member === null || typeof member !== "object");
  if (!LISTS_OF_OBJECTS.includes(field)) return isFlat(value);
  return Array.isArray(value) && value.every((item) => isObject(item) && isFlat(item));
}

/** Returns whether upstream defaults a field with this value. */
function isEmpty(value: unknown): boolean {
  if (value === null || value === undefined || value === "" || value === 0 || value === "0s") {
    return true;
  }
  return typeof value === "object" && Object.values(value).every(isEmpty);
}

function plain(value: unknown): string {
  if (Array.isArray(value)) return value.join(",");
  if (!isObject(value)) return String(value);
  return Object.entries(value)
    .map(([key, child]) => `${key}=${child}`)
    .join(",");
}
