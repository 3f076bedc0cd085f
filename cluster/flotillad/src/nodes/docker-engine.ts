// The Docker engine of a node that has its own: the services containerd and docker.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { unlessErrorCode } from "@flotilla/base";
import { FLOTILLA_PATHS } from "@flotilla/cluster-spec";
import { withClusterNoProxy } from "../config/index.ts";
import type { NodeContext } from "./components.ts";
import { nodeCgroup } from "./resources.ts";
import { writeIfChanged } from "./write-file.ts";

/** The engine's paths on the node. */
export const DOCKER_PATHS = {
  config: "/etc/docker/daemon.json",
  containerdConfig: "/etc/containerd/config.toml",
  socket: "/run/docker.sock",
  /** The images, containers and volumes. */
  data: "/var/lib/docker",
  /** The state of the running containers. It must be empty after a boot. */
  state: "/run/docker",
} as const;

const CONTAINERD_STATE = join(DOCKER_PATHS.state, "containerd");
const CONTAINERD_SOCKET = join(CONTAINERD_STATE, "containerd.sock");

/** The command lines of the engine's services, by their names, in the order in which they start. */
export const DOCKER_SERVICES = {
  containerd: ["containerd", "--config", DOCKER_PATHS.containerdConfig],
  // A restore of a snapshot spares that data directory. With the flag, dockerd refuses another one.
  docker: ["dockerd", `--containerd=${CONTAINERD_SOCKET}`, `--data-root=${DOCKER_PATHS.data}`],
};

/** Before dockerd exits, it stops its containers, which get ten seconds. */
export const DOCKER_STOP_GRACE_MS = 20_000;

/** Where the entrypoint of Flotilla's image puts the certificates of the user's company. */
const COMPANY_CA = "/etc/ssl/certs/flotilla-ca.pem";
/** The directory among the node's tools that has a copy of them. */
const CERTIFICATES = "certs";

/** Returns the texts of the engine's configuration files, by their paths on the node. */
export function formatDockerFiles({ layout, node }: NodeContext): Record<string, string> {
  const daemon = {
    pidfile: join(DOCKER_PATHS.state, "docker.pid"),
    // Docker's default ranges would hide the networks of the user's own engine from the node and its
    // pods, including the host's address 172.17.0.1. These are reserved for tests (RFC 2544).
    bip: "198.19.128.1/24",
    "default-address-pools": [{ base: "198.19.144.0/20", size: 24 }],
    // A node can only write to the cgroups of its cluster.
    "cgroup-parent": `/${nodeCgroup(layout, node)}/docker`,
    // The CRI adapter loads images in a way that containerd's image store doesn't support.
    "storage-driver": "overlay2",
  };
  const containerd = `version = 2
root = "${join(DOCKER_PATHS.data, "containerd")}"
state = "${CONTAINERD_STATE}"
disabled_plugins = ["io.containerd.grpc.v1.cri"]

[debug]
level = "warn"

[grpc]
address = "${CONTAINERD_SOCKET}"
`;
  return {
    [DOCKER_PATHS.config]: `${JSON.stringify(daemon, null, 2)}\n`,
    [DOCKER_PATHS.containerdConfig]: containerd,
  };
}

/**
 * Returns the variables that give `docker pull` and `docker build` on a node the user's proxies and
 * certificates. Pods don't need them, because flotillad pulls their images.
 */
export function getDockerEnvironment({ spec, registries }: NodeContext): Record<string, string> {
  const { http, https, no } = withClusterNoProxy(spec.network, registries.proxies);
  return {
    ...(http && { HTTP_PROXY: http }),
    ...(https && { HTTPS_PROXY: https }),
    ...((http || https) && { NO_PROXY: no }),
    SSL_CERT_DIR: `/etc/ssl/certs:${join(FLOTILLA_PATHS.nodeTools, CERTIFICATES)}`,
  };
}

/** Copies the certificates of the user's company to where `getDockerEnvironment` expects them. */
export function writeDockerCertificates({ layout, node }: NodeContext): void {
  const text = unlessErrorCode(["ENOENT"], () => readFileSync(COMPANY_CA, "utf8")) ?? "";
  writeIfChanged(join(layout.nodeTools(node.name), CERTIFICATES, "company.pem"), text);
}
