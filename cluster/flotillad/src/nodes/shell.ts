import { existsSync, mkdirSync, realpathSync, symlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { shellQuote, unlessErrorCode } from "@flotilla/base";
import {
  FLOTILLA_PATHS,
  getDistribution,
  getRole,
  listControlPlanes,
  locateOnNode,
  NODE_INSTALL,
  NODE_PATHS,
  NODE_PROGRAMS,
  nodeCommand,
} from "@flotilla/cluster-spec";
import { bundleScript, etcdctlScript } from "@flotilla/cluster-spec/manifests/index.ts";
import type { NodeShellReply } from "@flotilla/rpc/control";
import type { Command } from "@flotilla/rpc/node";
import type { NodeContext } from "./components.ts";
import { findBinary } from "./containerd.ts";
import { getToolsLayer, getToolsSocket } from "./root-file-system.ts";
import { writeIfChanged } from "./write-file.ts";

const BIN = `${FLOTILLA_PATHS.nodeTools}/bin`;
const ADMIN_KUBECONFIG = "admin.conf";

/** The tools that the node's agent implements, by the directories in which scripts expect them. */
const SYSTEM_TOOLS = {
  "/bin": ["systemctl", "journalctl"],
  "/sbin": ["reboot", "poweroff", "halt", "shutdown"],
};

/**
 * Returns the command prefix and the environment with which a node's agent runs users' commands.
 */
export const shellEnvironment = ({ spec, node }: NodeContext): Command => ({
  argv: ["/bin/sh", "-c", 'cd 2>/dev/null; exec "$@"', "sh"],
  env: {
    HOME: "/root",
    NODE_NAME: node.name,
    ...(!spec.blank && {
      KUBECONFIG: join(
        node.role === "control-plane" ? NODE_PATHS.kubernetes : FLOTILLA_PATHS.nodeTools,
        ADMIN_KUBECONFIG,
      ),
    }),
    PATH: `${BIN}:${NODE_INSTALL.path}`,
    PS1: `${node.name}# `,
  },
});

/**
 * Writes the tools of a node. They replace the host's programs of the same names. The node mounts
 * them read-only, so no snapshot has them.
 * @param kubeconfig for kubectl on a node that has no admin.conf
 */
export function writeShellTools(context: NodeContext, kubeconfig: () => string): void {
  const directory = context.layout.nodeTools(context.node.name);
  const scripts = toolScripts(context);
  // An upgrade replaces these two in /usr/bin, so they must not come earlier in the PATH.
  const isNodeProgram = (name: string) => NODE_PROGRAMS.some((each) => each === name);
  const locate = (name: string) => join(isNodeProgram(name) ? "libexec" : "bin", name);
  for (const [name, script] of Object.entries(scripts)) {
    writeIfChanged(join(directory, locate(name)), script, 0o755);
  }

  const locations = {
    ...SYSTEM_TOOLS,
    "/sbin": [...SYSTEM_TOOLS["/sbin"], "swapon"],
    "/usr/bin": NODE_PROGRAMS,
    "/usr/local/bin": Object.keys(scripts).filter(
      (name) => !isNodeProgram(name) || existsSync(join("/usr/local/bin", name)),
    ),
  };
  const link = (location: string, name: string, target: string) => {
    const inLayer = getToolsLayer(context) + realpathSync(location);
    mkdirSync(inLayer, { recursive: true });
    unlessErrorCode(["EEXIST"], () => symlinkSync(target, join(inLayer, name)));
  };
  for (const [location, names] of Object.entries(locations).filter(([path]) => existsSync(path))) {
    for (const name of names) link(location, name, join(FLOTILLA_PATHS.nodeTools, locate(name)));
  }

  // Upstream's kubeadm starts kube-proxy by the path that it has in the official image.
  const { capabilities, findBinary: findInRelease } = getDistribution(context.spec);
  const proxy = !capabilities.ownManifests && findInRelease("kube-proxy");
  if (proxy) link("/usr/local/bin", "kube-proxy", locateOnNode(proxy.path));

  // `docker compose exec` always has this file in KUBECONFIG. On a blank node, users provide one.
  const file = join(directory, ADMIN_KUBECONFIG);
  if (context.spec.blank) {
    unlessErrorCode(["EEXIST"], () => symlinkSync("/root/.kube/config", file));
  } else if (!existsSync(file)) {
    writeIfChanged(file, kubeconfig(), 0o600);
  }
}

/** Returns how to start a shell on a node. */
export function nodeShell(context: NodeContext): NodeShellReply {
  const { node, layout, driver } = context;
  const variables = Object.entries(etcdctlEnv(context)).map(([name, value]) => `${name}=${value}`);
  return {
    agentSocket: layout.agentSocket(node.name),
    etcdctlArgv: [...driver.enterGateway(), "env", ...variables],
  };
}

/**
 * Returns the scripts by name. Where the host has upstream's binary and it works with this cluster,
 * they run that.
 */
function toolScripts(context: NodeContext): Record<string, string> {
  const { spec, node, install } = context;
  const findProgram = (name: string) =>
    findBinary(name, install.path) && join(FLOTILLA_PATHS.programs, name);
  const socket = getToolsSocket(FLOTILLA_PATHS.nodeTools);
  const systemTools = Object.values(SYSTEM_TOOLS)
    .flat()
    .map((name) => [name, bundleScript(NODE_INSTALL, "node-tools", socket, node.name, name)]);
  const distribution = getDistribution(spec);
  const etcd = distribution.findBinary("etcd", node.name);
  const findNodeProgram = (name: "kubeadm" | "kubelet") => {
    const path = distribution.findNodeProgram(name, node.name);
    return path && forward(locateOnNode(path));
  };
  const crictl = findProgram("crictl");

  return {
    ...Object.fromEntries(systemTools),
    swapon: refuse("swapon: nodes share the host's kernel, so they can't have swap space", 1),
    etcdctl: etcdctlScript(NODE_INSTALL, {
      program: findProgram("etcdctl"),
      restoresOwnFormat: !etcd,
    }),
    etcdutl: etcd
      ? upstreamEtcdutl(etcd.path, findProgram("etcdutl"))
      : bundleScript(NODE_INSTALL, "etcdutl"),
    crictl: crictl ? forward(crictl) : bundleScript(NODE_INSTALL, "crictl"),
    kubelet:
      findNodeProgram("kubelet") ??
      `#!/bin/sh\nexec ${nodeCommand(NODE_INSTALL, "kubelet").join(" ")} "$@"\n`,
    kubeadm: findNodeProgram("kubeadm") ?? bundleScript(NODE_INSTALL, "kubeadm"),
  };
}

/**
 * Returns the script that runs upstream's etcdutl on a node.
 * @param fromPath the user's etcdutl
 */
function upstreamEtcdutl(etcd: string, fromPath: string | undefined): string {
  const ofRelease = join(dirname(etcd), "etcdutl");
  const program = existsSync(ofRelease) ? locateOnNode(ofRelease) : fromPath;
  return program
    ? forward(program)
    : refuse(`This cluster runs ${etcd}, and there is no etcdutl next to it or in your PATH.`, 127);
}

const forward = (program: string): string => `#!/bin/sh\nexec ${shellQuote(program)} "$@"\n`;
const refuse = (message: string, exitCode: number): string =>
  `#!/bin/sh\necho ${shellQuote(message)} >&2\nexit ${exitCode}\n`;

/**
 * Returns the environment for `flotilla etcdctl`, with a control plane node's certificates. That
 * node's member is the first endpoint. In the node's shell, users pass these themselves, as they do
 * with kubeadm.
 */
function etcdctlEnv(context: NodeContext): Record<string, string> {
  const { node, layout } = context;
  if (getRole(context, node) !== "control-plane") return {};
  const members = [node, ...listControlPlanes(context).filter(({ name }) => name !== node.name)];
  const pki = (file: string) => join(layout.node(node.name).pki, "etcd", file);
  return {
    ETCDCTL_ENDPOINTS: members.map(({ address }) => `https://${address}:2379`).join(),
    ETCDCTL_CACERT: pki("ca.crt"),
    ETCDCTL_CERT: pki("healthcheck-client.crt"),
    ETCDCTL_KEY: pki("healthcheck-client.key"),
  };
}
