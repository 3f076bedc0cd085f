import { isDeepStrictEqual } from "node:util";
import { KUBERNETES_YAML } from "@flotilla/api/yaml.ts";
import { FlagError } from "@flotilla/process";
import { DEFAULT_SETTINGS } from "@flotilla/tracing/settings.ts";
import { parse } from "yaml";
import { FLAG_OF, ONLY } from "./fields.ts";

/** Converts fields whose form differs from that of their flag. */
// biome-ignore lint/suspicious/noExplicitAny: JSON whose shape is known only at run time
const FORMATTERS: Readonly<Record<string, (value: any) => string>> = {
  evictionHard: thresholds,
  evictionSoft: thresholds,
  tracing: (fields: object) => plain({ ...DEFAULT_SETTINGS, ...fields }),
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

function thresholds(map: Record<string, string>): string {
  return Object.entries(map)
    .map(([signal, value]) => `${signal}<${value}`)
    .join(",");
}

/**
 * Converts a KubeletConfiguration file to flags. Missing and empty fields get the flags' defaults,
 * as upstream.
 * @throws FlagError listing each unknown field and unsupported value
 */
export function flagsOfFile(text: string, path: string): Map<string, string> {
  const flags = new Map<string, string>();
  const problems: string[] = [];

  const visit = (value: unknown, field: string): void => {
    const flag = FLAG_OF[field];
    if (flag) {
      // These two values are not the same as leaving the field out: they turn the health port off,
      // and tracing on.
      const isSignificant =
        (field === "healthzPort" && value === 0) || (field === "tracing" && isObject(value));
      if (field === "tracing" && value !== null && !isObject(value))
        problems.push("tracing: must be an object");
      else if (!isEmpty(value) || isSignificant)
        flags.set(flag, (FORMATTERS[field] ?? plain)(value));
    } else if (ONLY[field]) {
      if (isEmpty(value) || ONLY[field].some((allowed) => isDeepStrictEqual(allowed, value)))
        return;
      const known = ONLY[field].map((allowed) => JSON.stringify(allowed)).join(" or ");
      problems.push(
        `${field}: ${JSON.stringify(value)} is not supported${known ? `, only ${known}` : ""}`,
      );
    } else if (
      isObject(value) &&
      [...Object.keys(FLAG_OF), ...Object.keys(ONLY)].some((known) => known.startsWith(`${field}.`))
    ) {
      for (const [name, child] of Object.entries(value)) visit(child, `${field}.${name}`);
    } else problems.push(`unknown field "${field}"`);
  };

  const document = parseDocument(text, path);
  if (document["kind"] !== "KubeletConfiguration")
    problems.push('kind: must be "KubeletConfiguration"');
  for (const [name, value] of Object.entries(document)) visit(value, name);

  if (problems.length > 0)
    throw new FlagError(
      `failed to load kubelet config file, path: ${path}, error: ${problems.join("; ")}`,
    );
  return flags;
}

/**
 * Replaces --config with the flags that its file specifies. Command-line flags take precedence.
 * @throws FlagError
 */
export function withConfigFile(
  argv: readonly string[],
  readFile: (path: string) => string,
): string[] {
  const at = argv.findLastIndex((arg) => arg === "--config" || arg.startsWith("--config="));
  const flag = argv[at];
  if (flag === undefined) return [...argv];
  const path = flag.includes("=") ? flag.slice("--config=".length) : (argv[at + 1] ?? "");
  let text: string;
  try {
    text = readFile(path);
  } catch (error) {
    throw new FlagError(
      `failed to load kubelet config file, path: ${path}, error: ${(error as Error).message}`,
      { cause: error },
    );
  }
  const explicit = new Set(argv.map((arg) => /^--([^=]+)/.exec(arg)?.[1]));
  const fromFile = [...flagsOfFile(text, path)].filter(([name]) => !explicit.has(name));
  return [...fromFile.map(([name, value]) => `--${name}=${value}`), ...argv];
}

function parseDocument(text: string, path: string): Record<string, unknown> {
  let document: unknown;
  try {
    document = parse(text, KUBERNETES_YAML);
  } catch (error) {
    throw new FlagError(
      `failed to load kubelet config file, path: ${path}, error: ${(error as Error).message}`,
      { cause: error },
    );
  }
  if (isObject(document)) return document;
  throw new FlagError(
    `failed to load kubelet config file, path: ${path}, error: it holds no object`,
  );
}

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/** Whether upstream defaults a field with this value. */
function isEmpty(value: unknown): boolean {
  if (value === null || value === undefined || value === "" || value === 0 || value === "0s")
    return true;
  return typeof value === "object" && Object.values(value).every(isEmpty);
}

function plain(value: unknown): string {
  if (Array.isArray(value)) return value.join(",");
  if (!isObject(value)) return String(value);
  return Object.entries(value)
    .map(([key, child]) => `${key}=${child}`)
    .join(",");
}
