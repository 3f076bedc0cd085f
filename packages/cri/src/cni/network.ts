import { resolve } from "node:path";
import { beforeFirst } from "@flotilla/base";
import { criErrors } from "../errors.ts";
import { DEFAULT_DIR } from "./builtin/host-local.ts";
import { loadNetwork } from "./conflist.ts";
import { executableRunner, findPlugin } from "./invoke.ts";
import type {
  Attachment,
  BuiltinPlugin,
  CniResult,
  Command,
  NetworkList,
  PluginConf,
  PluginRunner,
} from "./types.ts";

export interface NetworkOptions {
  confDir: string;
  binDirs: string[];
  /**
   * Built-in plugins by type. They are preferred if they support the configuration, since each
   * saves two or three processes.
   */
  builtin: Record<string, BuiltinPlugin>;
  /** Translates the path of the leases, if this process runs outside of the node's root. */
  toHostPath?: ((path: string) => string) | undefined;
}

export interface PodConnection {
  ips: string[]; // without prefix lengths
  /** The node-side veth interfaces. The pod is connected as long as they exist. */
  hostInterfaces: string[];
}

export interface PodNetwork {
  /**
   * Resolves to undefined if the network is usable. Otherwise it resolves to the reason, which the
   * node's Ready condition shows.
   */
  problem(): Promise<string | undefined>;
  add(attachment: Attachment): Promise<PodConnection>;
  /** Works like `add`, but resolves to the result of the last plugin. */
  attach(attachment: Attachment): Promise<CniResult>;
  /**
   * Detaches a pod from the network. The call is idempotent, and succeeds if the network namespace
   * no longer exists.
   */
  remove(attachment: Attachment): Promise<void>;
}

/** Creates the pod network described by the CNI configuration directory. */
export function createPodNetwork(options: NetworkOptions): PodNetwork {
  const runner = (plugin: PluginConf): PluginRunner | undefined => {
    const builtin = options.builtin[plugin.type];
    if (builtin?.supports(plugin)) return builtin.run;
    const path = findPlugin(plugin.type, options.binDirs);
    return path ? executableRunner(path, options.binDirs) : undefined;
  };
  const call = (
    command: Command,
    list: NetworkList,
    plugin: PluginConf,
    attachment: Attachment,
    previous: CniResult | undefined,
  ) => {
    const run = runner(plugin);
    if (!run) {
      throw criErrors.failed(
        "CNI",
        `failed to find plugin "${plugin.type}" in path [${options.binDirs.join(" ")}]`,
      );
    }
    const conf = options.toHostPath ? withLeasesAt(options.toHostPath, plugin) : plugin;
    return run(command, pluginInput(list, conf, attachment, previous), attachment);
  };

  return {
    async problem() {
      const list = await loadNetwork(options.confDir).catch((error: Error) => error);
      if (list instanceof Error) return list.message;
      if (!list) {
        return `cni plugin not initialized: no network configuration in ${options.confDir}`;
      }
      const missing = list.plugins.find((plugin) => !runner(plugin));
      return (
        missing &&
        `cni plugin not initialized: failed to find plugin "${missing.type}" in path [${options.binDirs.join(" ")}]`
      );
    },

    attach,

    async add(attachment) {
      const { ips = [], interfaces = [] } = await attach(attachment);
      return {
        ips: ips.map((ip) => beforeFirst(ip.address, "/")),
        hostInterfaces: interfaces.filter((i) => !i.sandbox).map((i) => i.name),
      };
    },

    async remove(attachment) {
      const list = await loadNetwork(options.confDir);
      if (list) await removeAll(list, attachment);
    },
  };

  async function attach(attachment: Attachment): Promise<CniResult> {
    const list = await loadNetwork(options.confDir);
    if (!list) {
      throw criErrors.failed(
        "failed to set up sandbox network",
        `cni plugin not initialized: no configuration in ${options.confDir}`,
      );
    }
    let result: CniResult | undefined;
    try {
      for (const plugin of list.plugins) {
        result = await call("ADD", list, plugin, attachment, result);
      }
    } catch (error) {
      // The CNI spec requires a DEL after a failed ADD. It often fails for the same reason, which
      // is reported below.
      await removeAll(list, attachment).catch(() => {});
      throw criErrors.failed("failed to set up sandbox network", (error as Error).message);
    }
    return result ?? {};
  }

  async function removeAll(list: NetworkList, attachment: Attachment): Promise<void> {
    for (const plugin of list.plugins.toReversed()) {
      await call("DEL", list, plugin, attachment, undefined);
    }
  }
}

function withLeasesAt(toHostPath: (path: string) => string, plugin: PluginConf): PluginConf {
  const ipam = plugin["ipam"] as { dataDir?: string } | undefined;
  if (!ipam) return plugin;
  return {
    ...plugin,
    ipam: { ...ipam, dataDir: toHostPath(resolve("/", ipam.dataDir ?? DEFAULT_DIR)) },
  };
}

/**
 * Returns a plugin's input: its configuration, the list's name and version, the previous result,
 * and the capability arguments that it declares.
 */
export function pluginInput(
  list: NetworkList,
  plugin: PluginConf,
  attachment: Attachment,
  previous: CniResult | undefined,
): PluginConf {
  const { capabilities, ...conf } = plugin;
  const requested = Object.entries(attachment.capabilityArgs).filter(
    ([name]) => capabilities?.[name],
  );
  return {
    ...conf,
    cniVersion: list.cniVersion,
    name: list.name,
    ...(requested.length > 0 ? { runtimeConfig: Object.fromEntries(requested) } : {}),
    ...(previous ? { prevResult: previous } : {}),
  };
}
