import { isObject } from "@flotilla/api";
import { toKubeletFlags } from "@flotilla/api/kubelet-configuration.ts";
import { KUBERNETES_YAML } from "@flotilla/api/yaml.ts";
import { FlagError } from "@flotilla/process";
import { parse } from "yaml";

/**
 * Converts a KubeletConfiguration file to flags.
 * @throws FlagError listing each unknown field and unsupported value
 */
export function flagsOfFile(text: string, path: string): Map<string, string> {
  const document = parseDocument(text, path);
  const { flags, problems } = toKubeletFlags(document);
  if (document["kind"] !== "KubeletConfiguration") {
    problems.unshift('kind: must be "KubeletConfiguration"');
  }

  if (problems.length > 0) {
    throw new FlagError(
      `failed to load kubelet config file, path: ${path}, error: ${problems.join("; ")}`,
    );
  }
  return flags;
}

/**
 * Replaces --config with the flags that its file specifies. Command-line flags take precedence.
 * @throws FlagError if the file cannot be read or is invalid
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
    // As upstream, the last of two equal keys applies.
    document = parse(text, { ...KUBERNETES_YAML, uniqueKeys: false });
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
