import { readFileSync } from "node:fs";
import os from "node:os";
import { Nodes } from "@flotilla/api";
import { errorMessage } from "@flotilla/base";
import { createClient, createInformerFactory, loadKubeconfig } from "@flotilla/client";
import { runNft } from "@flotilla/forwarding/kernel.ts";
import { FlagError, type FlagSpecs, runMain } from "@flotilla/process";
import { run } from "@flotilla/process/command.ts";
import { Overlay } from "./app.ts";
import { FrameCipher } from "./cipher.ts";
import { cniConfig, writeCniConfig } from "./cni-config.ts";
import { createEncryptedLink } from "./encrypted-link.ts";
import { readMtu, runIp } from "./host-network.ts";
import { createKernelLink } from "./kernel-link.ts";
import { hasAddress, type LinkConfig } from "./link.ts";
import { acceptScript, buildRules } from "./rules.ts";
import { createUserspaceLink } from "./userspace-link.ts";
import { DEFAULT_PORT } from "./vxlan.ts";

const FLAGS = {
  kubeconfig: {
    type: "string",
    default: "",
    help: "path to the kubeconfig with which to reach the API server",
  },
  "hostname-override": {
    type: "string",
    default: "",
    help: "the name of this node; default: the host name",
  },
  "cluster-cidr": { type: "string", default: "10.244.0.0/16", help: "the cluster's pod CIDR" },
  interface: { type: "string", default: "flotilla.1", help: "the name of the overlay interface" },
  port: { type: "int", default: DEFAULT_PORT, help: "the UDP port of the tunnel" },
  backend: {
    type: "string",
    default: "auto",
    oneOf: ["auto", "kernel", "process"],
    help: "the VXLAN implementation: the kernel, or this process; auto: the kernel if it supports VXLAN",
  },
  "cni-conf-dir": {
    type: "string",
    default: "/etc/cni/net.d",
    help: "the container runtime's CNI configuration directory",
  },
  "cni-config": {
    type: "string",
    default: "auto",
    oneOf: ["auto", "always"],
    help: "when to write the CNI configuration; auto: only for upstream kubelets, because Flotilla's write it themselves in its own clusters",
  },
  "encryption-key-file": {
    type: "string",
    default: "",
    help: "a file with a 32-byte key shared by all hosts; enables encryption, which runs in this process instead of the kernel",
  },
} as const satisfies FlagSpecs;

const SUMMARY = "Connects pods on different hosts over VXLAN.";

await runMain("overlay", SUMMARY, FLAGS, async (flags, deps) => {
  const readFile = (path: string) => readFileSync(path, "utf8");
  const client = createClient(
    { ...deps, readFile },
    { ...loadKubeconfig(flags.kubeconfig, readFile), userAgent: "overlay" },
  );
  const informers = createInformerFactory({ ...deps, client });

  const keyFile = flags["encryption-key-file"];
  const cipher = keyFile ? new FrameCipher(readFileSync(keyFile), deps.random) : undefined;
  if (cipher && flags.backend === "kernel") {
    throw new FlagError("--encryption-key-file: the kernel's VXLAN can't encrypt packets");
  }

  const createLink = (config: LinkConfig) => {
    if (cipher) return createEncryptedLink(config, cipher, deps.clock);
    if (!hasAddress(config.local)) {
      throw new Error("this host is behind NAT, which requires encryption");
    }
    if (flags.backend === "process") return createUserspaceLink(config);
    if (flags.backend === "kernel") return createKernelLink(config);
    return createKernelLink(config).catch((error) => {
      deps.log.info("the kernel's VXLAN is not available, using the userspace implementation", {
        error: errorMessage(error),
      });
      return createUserspaceLink(config);
    });
  };

  await runNft(buildRules(flags.interface, flags["cluster-cidr"]));
  await run(["sh", "-c", acceptScript(flags["cluster-cidr"])]);

  const overlay = new Overlay(
    {
      ...deps,
      nodes: informers.informer(Nodes),
      ip: runIp,
      getMtu: readMtu,
      writeCniConfig(pods, isFlotillaKubelet) {
        if (!isFlotillaKubelet || flags["cni-config"] === "always") {
          writeCniConfig(flags["cni-conf-dir"], cniConfig(pods));
        }
      },
      createLink: (peer) => createLink({ name: flags.interface, local: peer, port: flags.port }),
    },
    { device: flags.interface, nodeName: flags["hostname-override"] || os.hostname() },
  );
  const stopped = new AbortController();
  informers.start(stopped.signal);

  return {
    async stop() {
      stopped.abort();
      overlay.close();
      client.close();
    },
  };
});
