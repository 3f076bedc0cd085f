import { dirname, resolve } from "node:path";
import { tryParseYaml } from "@flotilla/api/yaml-file.ts";
import { UsageError } from "@flotilla/cluster-client/errors.ts";
import { readUserText } from "@flotilla/process/read-input.ts";
import type { FlagChange } from "@flotilla/rpc/control";
import { type Command, InvalidArgumentError } from "commander";

/** Maps each option of `up` that sets flags to its component. */
const FLAG_OPTIONS = {
  "apiserver-flag": "kube-apiserver",
  "controller-manager-flag": "kube-controller-manager",
  "scheduler-flag": "kube-scheduler",
  "etcd-flag": "etcd",
  "kubelet-flag": "kubelet",
  "kube-proxy-flag": "kube-proxy",
  "load-balancer-flag": "relay",
} as const;

const WITH_GATES = Object.values(FLAG_OPTIONS).filter(
  (component) => component !== "etcd" && component !== "relay",
);

/** Parses `name=value`, or `name-` to remove a flag, which is the syntax of kubectl label. */
const flag =
  (component: string) =>
  (text: string, before: FlagChange[] = []): FlagChange[] => {
    const [, name, value] = /^(?:--)?([a-z][-a-z0-9]*?)(?:=(.*)|-)$/s.exec(text) ?? [];
    if (name === undefined) {
      throw new InvalidArgumentError("Use name=value, or name- to unset a flag.");
    }
    return [...before, { component, name, value: value ?? "", remove: value === undefined }];
  };

const gates = (text: string): string => {
  if (!/^[A-Za-z0-9]+=(true|false)(,[A-Za-z0-9]+=(true|false))*$/.test(text)) {
    throw new InvalidArgumentError("Use Name=true,Other=false.");
  }
  return text;
};

/** Compose passes an empty value if its variable isn't set. */
function parseProxyMode(text: string): FlagChange[] {
  if (text === "") return [];
  if (text !== "userspace" && text !== "nftables") {
    throw new InvalidArgumentError("Use userspace or nftables.");
  }
  return [{ component: "kube-proxy", name: "proxy-mode", value: text, remove: false }];
}

/** Adds the options that configure a cluster's components. */
export function componentOptions(command: Command): Command {
  for (const [option, component] of Object.entries(FLAG_OPTIONS)) {
    command.option(
      `--${option} <name=value>`,
      `set a flag of ${component}; can be repeated, and is saved with the cluster`,
      flag(component),
    );
  }
  return command
    .option(
      "--proxy-mode <mode>",
      "how kube-proxy forwards Service traffic: userspace (the default), or nftables, which fails as in production",
      parseProxyMode,
    )
    .option("--feature-gates <gates>", "Name=true,Other=false for every component but etcd", gates)
    .option(
      "--config <file>",
      "a cluster file (kind: Cluster): nodes, labels, taints, mounts, ports, flags, networking; - reads it from stdin",
    );
}

/** Converts these options into the changes that flotillad expects. */
export function componentChanges(options: Record<string, unknown>): FlagChange[] {
  const changes = [...Object.keys(FLAG_OPTIONS), "proxy-mode"].flatMap(
    (option) => (options[camelCase(option)] as FlagChange[] | undefined) ?? [],
  );
  const value = options["featureGates"] as string | undefined;
  return [
    ...changes,
    ...(value
      ? WITH_GATES.map((component) => ({ component, name: "feature-gates", value, remove: false }))
      : []),
  ];
}

const camelCase = (option: string): string =>
  option.replaceAll(/-(.)/g, (_, letter: string) => letter.toUpperCase());

export interface ConfigFile {
  text: string;
  /** The base directory for relative paths in the file. */
  dir: string;
  /** The cluster's name, if the file contains one. */
  name: string | undefined;
}

/**
 * Reads the file passed to --config. flotillad validates its content.
 * @throws UsageError if the file can't be read
 */
export function readConfigFile(path: string): ConfigFile {
  try {
    const text = readUserText(path);
    return { text, dir: path === "-" ? resolve(".") : dirname(resolve(path)), name: nameIn(text) };
  } catch (error) {
    throw new UsageError(`--config ${(error as Error).message}`, { cause: error });
  }
}

/** flotillad parses the file, too, and reports what is wrong with it. */
function nameIn(text: string): string | undefined {
  const name = (tryParseYaml(text) as { name?: unknown } | undefined)?.name;
  return typeof name === "string" ? name : undefined;
}
