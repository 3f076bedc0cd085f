import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { joinHostPort, shellQuote, unlessErrorCode } from "@flotilla/base";
import {
  getDistribution,
  listControlPlanes,
  NODE_PATHS,
  type NodeLayout,
} from "@flotilla/cluster-spec";
import { bundleScript, etcdctlScript } from "@flotilla/cluster-spec/manifests/index.ts";
import type { NodeShellReply } from "@flotilla/rpc/control";
import type { Command } from "@flotilla/rpc/node";
import { getNodeView, type NodeContext } from "./components.ts";
import { findBinary } from "./containerd.ts";
import { SHELL_HOME, shellCommand, writeIfChanged, writeNodeView } from "./node-view.ts";

export const SHELL_TOOLS = [
  "systemctl",
  "journalctl",
  "etcdctl",
  "etcdutl",
  "crictl",
  "kubeadm",
] as const;

const toolsDirectory = ({ layout, node }: NodeContext): string =>
  join(layout.node(node.name).root, "usr/local/bin");

/**
 * Returns the command prefix and the environment with which a node's agent runs users' commands.
 */
export function shellEnvironment(context: NodeContext): Command {
  const { node, layout, install } = context;
  return {
    argv: shellCommand(getNodeView(context), toolsDirectory(context), install.path.split(":")),
    env: {
      HOME: layout.node(node.name).root + SHELL_HOME,
      NODE_NAME: node.name,
      NODE_ROOT: layout.node(node.name).root,
      KUBECONFIG: adminKubeconfig(context),
      PATH: install.path,
      PS1: `${node.name}# `,
    },
  };
}

export function writeShellTools(context: NodeContext): void {
  for (const [name, script] of Object.entries(toolScripts(context)))
    writeIfChanged(join(toolsDirectory(context), name), script, 0o755);
}

/** Writes the tools of a node's shell, and returns how to start one. */
export function nodeShell(context: NodeContext): NodeShellReply {
  const { node, layout, driver } = context;
  // A full disk is a reason to open a shell, even without these tools.
  unlessErrorCode(["ENOSPC", "EDQUOT"], () => {
    writeNodeView(getNodeView(context)); // an earlier shell may have deleted its mount points
    writeShellTools(context);
  });
  const variables = Object.entries(etcdctlEnv(context, layout.node(node.name))).map(
    ([name, value]) => `${name}=${value}`,
  );
  return {
    agentSocket: layout.agentSocket(node.name),
    etcdctlArgv: [...driver.enterGateway(), "env", ...variables],
  };
}

/**
 * The host's kubeconfig names a port on the host's loopback. A worker has no admin.conf, so it uses
 * that of a control plane node.
 */
function adminKubeconfig({ spec, node, layout }: NodeContext): string {
  const [first = node] = listControlPlanes(spec);
  return join(
    (node.role === "control-plane" ? NODE_PATHS : layout.node(first.name)).kubernetes,
    "admin.conf",
  );
}

/**
 * Returns the scripts by name. Where the host has upstream's binary and it works with this cluster,
 * they run that.
 */
function toolScripts(context: NodeContext): Record<(typeof SHELL_TOOLS)[number], string> {
  const { spec, node, layout, install } = context;
  const nodeTool = (name: string) =>
    bundleScript(install, "node-tools", layout.agentSocket(node.name), node.name, name);
  const etcdctl = findBinary("etcdctl", install.path);
  const etcd = getDistribution(spec).findBinary("etcd", context.node.name);
  const crictl = findBinary("crictl", install.path);
  const defaults = Object.entries(etcdctlEnv(context, NODE_PATHS)).map(([variable, value]) =>
    defaultUnlessGiven(variable, value),
  );

  return {
    systemctl: nodeTool("systemctl"),
    journalctl: nodeTool("journalctl"),
    etcdctl: etcdctlScript(install, {
      program: etcdctl,
      setup: defaults,
      restoresOwnFormat: !etcd,
    }),
    etcdutl: etcd ? upstreamEtcdutl(etcd.path, install.path) : bundleScript(install, "etcdutl"),
    crictl: crictl ? forward(crictl) : bundleScript(install, "crictl"),
    // Never upstream's: its other commands would change the host.
    kubeadm: bundleScript(
      install,
      "kubeadm",
      spec.name,
      `https://${joinHostPort(spec.loadBalancer, 6443)}`,
    ),
  };
}

function upstreamEtcdutl(etcd: string, path: string): string {
  const program = [join(dirname(etcd), "etcdutl"), findBinary("etcdutl", path)].find(
    (file) => file && existsSync(file),
  );
  return program
    ? forward(program)
    : refuse(`This cluster runs ${etcd}, and there is no etcdutl next to it or in your PATH.`);
}

const forward = (program: string): string => `#!/bin/sh\nexec ${shellQuote(program)} "$@"\n`;
const refuse = (message: string): string =>
  `#!/bin/sh\necho ${shellQuote(message)} >&2\nexit 127\n`;

/**
 * etcdctl fails if a flag is also set by its variable, so the shell itself can't export the
 * defaults.
 */
function defaultUnlessGiven(variable: string, value: string): string {
  const flag = `--${variable.slice("ETCDCTL_".length).toLowerCase()}`;
  return `case " $* " in *" ${flag}"[=\\ ]*) ;; *) [ -n "$${variable}" ] || export ${variable}=${shellQuote(value)} ;; esac`;
}

/**
 * Returns the environment for etcdctl on a control plane node. The local member is the first
 * endpoint.
 */
function etcdctlEnv({ spec, node }: NodeContext, paths: NodeLayout): Record<string, string> {
  if (node.role !== "control-plane") return {};
  const members = [node, ...listControlPlanes(spec).filter(({ name }) => name !== node.name)];
  const pki = (file: string) => join(paths.pki, "etcd", file);
  return {
    ETCDCTL_ENDPOINTS: members.map(({ address }) => `https://${address}:2379`).join(),
    ETCDCTL_CACERT: pki("ca.crt"),
    ETCDCTL_CERT: pki("healthcheck-client.crt"),
    ETCDCTL_KEY: pki("healthcheck-client.key"),
  };
}
