/**
 * The network configuration of the CNI protocol, versions 0.3.0 to 1.0.0 (containernetworking/cni,
 * SPEC.md).
 */
export interface NetworkList {
  cniVersion: string;
  name: string;
  plugins: PluginConf[];
}

export interface PluginConf {
  type: string;
  capabilities?: Record<string, boolean>;
  [key: string]: unknown;
}

export interface CniResult {
  cniVersion?: string;
  ips?: { address: string; gateway?: string }[];
  /** Interfaces without `sandbox` belong to the node, the others to the pod. */
  interfaces?: { name: string; sandbox?: string }[];
  [key: string]: unknown;
}

export interface Attachment {
  containerId: string;
  netns: string; // a path such as /proc/PID/ns/net
  ifName: string;
  args: Record<string, string>; // CNI_ARGS, such as K8S_POD_NAME
  // becomes runtimeConfig for plugins that declare the capability
  capabilityArgs: Record<string, unknown>;
}

export type Command = "ADD" | "DEL";

/** Invokes a plugin once. Rejects with the plugin's error message. */
export type PluginRunner = (
  command: Command,
  conf: PluginConf,
  attachment: Attachment,
) => Promise<CniResult | undefined>;

/** An in-process plugin. `supports` returns whether it implements everything in a configuration. */
export interface BuiltinPlugin {
  supports(conf: PluginConf): boolean;
  run: PluginRunner;
}
