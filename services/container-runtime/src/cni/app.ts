import { type Attachment, builtinPlugins, createPodNetwork, type PluginConf } from "@flotilla/cri";

/** The versions of the CNI specification whose results look like ours. */
const VERSIONS = ["0.3.0", "0.3.1", "0.4.0", "1.0.0"];
/** The first error code that the specification reserves for plugins. */
const FAILED = 100;

/** The configuration of the `flotilla` plugin. */
interface Conf extends PluginConf {
  cniVersion: string;
  /** The directory with the actual network configuration, which the kubelet writes. */
  confDir: string;
  /** Additional plugin directories, for a user-installed configuration. */
  binDirs: string[];
  runtimeConfig?: Record<string, unknown>;
}

export interface PluginReply {
  output: string;
  exitCode: number;
}

/**
 * Handles one CNI invocation (containernetworking/cni, SPEC.md, section 2). This gives runtimes
 * that only support plugin binaries the same pod network as our own, with a single process for the
 * whole plugin chain.
 */
export async function createReply(
  env: Readonly<Record<string, string | undefined>>,
  input: string,
): Promise<PluginReply> {
  const reply = (value: object, exitCode = 0) => ({
    output: `${JSON.stringify(value)}\n`,
    exitCode,
  });

  let cniVersion = "1.0.0";
  try {
    if (env["CNI_COMMAND"] === "VERSION") return reply({ cniVersion, supportedVersions: VERSIONS });
    const conf = JSON.parse(input) as Conf;
    cniVersion = conf.cniVersion;

    const network = createPodNetwork({
      confDir: conf.confDir,
      binDirs: conf.binDirs,
      builtin: builtinPlugins,
    });
    const attachment = parseAttachment(env, conf.runtimeConfig ?? {});

    switch (env["CNI_COMMAND"]) {
      case "ADD":
        return reply({ ...(await network.attach(attachment)), cniVersion });
      case "DEL":
        await network.remove(attachment);
        return { output: "", exitCode: 0 };
      default:
        throw new Error(`unknown CNI_COMMAND: ${env["CNI_COMMAND"]}`);
    }
  } catch (error) {
    return reply({ cniVersion, code: FAILED, msg: (error as Error).message }, 1);
  }
}

function parseAttachment(
  env: Readonly<Record<string, string | undefined>>,
  capabilityArgs: Record<string, unknown>,
): Attachment {
  const pairs = (env["CNI_ARGS"] ?? "").split(";").filter((pair) => pair.includes("="));
  return {
    containerId: env["CNI_CONTAINERID"] ?? "",
    netns: env["CNI_NETNS"] ?? "",
    ifName: env["CNI_IFNAME"] ?? "eth0",
    args: Object.fromEntries(
      pairs.map((pair) => [pair.slice(0, pair.indexOf("=")), pair.slice(pair.indexOf("=") + 1)]),
    ),
    capabilityArgs: {
      ...capabilityArgs,
      portMappings: (capabilityArgs["portMappings"] as object[] | undefined)?.map(lowerCase),
    },
  };
}

/**
 * Converts the keys of a port mapping to CNI's spelling. containerd capitalizes port mapping fields
 * (HostPort, HostIP). Go plugins decode JSON case-insensitively.
 */
const lowerCase = (mapping: object): object =>
  Object.fromEntries(
    Object.entries(mapping).map(([name, value]) => [
      name.charAt(0).toLowerCase() + name.slice(1),
      value,
    ]),
  );
