import { PAUSE_IMAGE } from "@flotilla/cri/pause.ts";
import { DEFAULT_IMAGE_GC_POLICY, type Proxies } from "@flotilla/oci";
import type { FlagSpecs, Flags } from "@flotilla/process";
import type { PullSettings } from "./image-source.ts";

export const FLAGS = {
  listen: {
    type: "string",
    default: "unix:///run/flotilla/cri.sock",
    help: "unix socket to serve the CRI on",
  },
  "root-dir": {
    type: "string",
    default: "/var/lib/flotilla/cri",
    help: "directory for the state of pods and containers",
  },
  "image-dir": {
    type: "string",
    default: "/var/lib/flotilla/images",
    help: "directory of the process images' registry, shared by all nodes",
  },
  "image-store": {
    type: "string",
    default: "/var/lib/flotilla/image-store",
    help: "directory of the images that the process runtime pulls from registries, shared by all runtimes on this host",
  },
  "registries-config": {
    type: "string",
    default: "/etc/flotilla/registries.yaml",
    help: "file with registries' mirrors, addresses and certificates, in the form of k3s; read at each pull",
  },
  "docker-config": {
    type: "string",
    default: "/root/.docker/config.json",
    help: "file in which `docker login` keeps its credentials; read at each pull",
  },
  "image-writer-socket": {
    type: "string",
    default: "",
    help: "unix socket of a process that pulls and removes images, if --image-dir and --image-store are read-only",
  },
  "image-gc-high-threshold": {
    type: "int",
    default: DEFAULT_IMAGE_GC_POLICY.highPercent,
    help: "the percent of disk usage after which unused pulled images are removed",
  },
  "image-gc-low-threshold": {
    type: "int",
    default: DEFAULT_IMAGE_GC_POLICY.lowPercent,
    help: "the percent of disk usage to which unused pulled images are removed",
  },
  "cni-conf-dir": {
    type: "string",
    default: "/etc/cni/net.d",
    help: "directory of the CNI network configuration",
  },
  "cni-bin-dir": {
    type: "string",
    default: "/usr/lib/cni:/opt/cni/bin",
    help: "directories of CNI plugins, separated by colons; bridge with host-local and loopback are built in",
  },
  "streaming-bind-address": {
    type: "string",
    default: "127.0.0.1",
    help: "address (and optional :port) for exec, attach and port-forward streams",
  },
  snapshotter: {
    type: "string",
    default: "",
    help: "how containers of the handler process get an image's files: overlayfs, or native, which copies them; by default native is only used where overlayfs can't be mounted",
  },
  handlers: {
    type: "list",
    default: ["process"],
    help: "runtime handlers to serve: process, docker",
  },
  "default-handler": {
    type: "string",
    default: "",
    help: "handler of pods that name none; by default the first of --handlers",
  },
  "host-access-policy": {
    type: "string",
    default: "",
    help: "JSON file that lists the only access to the host that pods from the API get; empty: they get what they request",
  },
  "docker-endpoint": {
    type: "string",
    default: "unix:///var/run/docker.sock",
    help: "where the Docker daemon listens",
  },
  "docker-in-node": {
    type: "bool",
    default: false,
    help: "whether the Docker daemon belongs to this node and starts with it. It then gets its images from --image-dir and --image-store",
  },
  "node-root": {
    type: "string",
    default: "",
    help: "for the handler docker, which runs on the Docker daemon's host: the directory that is the node's /",
  },
  "node-mounts": {
    type: "map",
    default: {},
    help: "with --node-root: paths of the node at which others of the host are mounted, such as /data=/home/me/data",
  },
  "node-read-only-mounts": {
    type: "list",
    default: [],
    help: "those of --node-mounts that are read-only, by their paths on the node",
  },
  labels: {
    type: "map",
    default: {},
    help: "labels on every Docker container; they identify this node's containers",
  },
  "pod-sandbox-image": {
    type: "string",
    default: PAUSE_IMAGE,
    help: "image of the pause containers of Docker pods; the default one is built locally on demand",
  },
  "cgroup-parent": {
    type: "string",
    default: "flotilla",
    help: "directory below each cgroup hierarchy for containers",
  },
} as const satisfies FlagSpecs;

/** Returns the settings for images that the process runtime pulls. */
export function pullSettings(flags: Flags<typeof FLAGS>, proxies: Proxies): PullSettings {
  return {
    storeDir: flags["image-store"],
    registriesFile: flags["registries-config"],
    dockerConfigFile: flags["docker-config"],
    writerSocket: flags["image-writer-socket"],
    proxies,
    collection: {
      ...DEFAULT_IMAGE_GC_POLICY,
      highPercent: flags["image-gc-high-threshold"],
      lowPercent: flags["image-gc-low-threshold"],
    },
  };
}
