import { readFileSync } from "node:fs";
import os from "node:os";
import { Nodes } from "@flotilla/api";
import { errorMessage } from "@flotilla/base";
import { createClient, createInformerFactory, loadKubeconfig } from "@flotilla/client";
import { runNft } from "@flotilla/forwarding/kernel.ts";
import { FlagError, type FlagSpecs, runMain } from "@flotilla/process";
import { run } from "@flotilla/process/command.ts";
import { Overlay } from "./assemble.ts";
import { FrameCipher } from "./cipher.ts";
import { cniConfig, writeCniConfig } from "./cni-config.ts";
import { createEncryptedLink } from "./encrypted-link.ts";
import { mtuOf, runIp } from "./host-network.ts";
import { createKernelLink } from "./kernel-link.ts";
import { hasAddress, type LinkConfig } from "./link.ts";
import { createOwnLink } from "./own-link.ts";
import { acceptScript, rulesOf } from "./rules.ts";
import { DEFAULT_PORT } from "./vxlan.ts";

const FLAGS = {
  kubeconfig: { type: "string", default: "", help: "path to the kubeconfig with which to reach the API server" },
  "hostname-override": { type: "string", default: "", help: "the name of this node; default: the host name" },
  "cluster-cidr": { type: "string", default: "10.244.0.0/16", help: "the range of pod addresses in the cluster" },
  interface: { type: "string", default: "flotilla.1", help: "the name of the network card that leads to other hosts" },
  port: { type: "int", default: DEFAULT_PORT, help: "the UDP port at which the hosts exchange packets" },
  carrier: {
    type: "string",
    default: "auto",
    oneOf: ["auto", "kernel", "process"],
    help: "what carries the packets: the kernel's VXLAN, or this process; auto: the kernel if it can",
  },
  "cni-conf-dir": {
    type: "string",
    default: "/etc/cni/net.d",
    help: "the folder in which the container runtime looks for the network of pods",
  },
  "cni-config": {
    type: "string",
    default: "auto",
    oneOf: ["auto", "always"],
    help: "when to write to this folder; auto: only beside upstream's kubelets, because Flotilla's write there themselves in its own clusters",
  },
  "encryption-key-file": {
    type: "string",
    default: "",
    help: "a file with 32 bytes that all hosts share; packets are then encrypted, which this process does instead of the kernel",
  },
  "work-dir": { type: "string", default: "/var/lib/flotilla/overlay", help: "a folder in which programs may be written and run" },
} as const satisfies FlagSpecs;

const SUMMARY = "Connects the pods of different hosts with each other, by VXLAN.";

await runMain("overlay", SUMMARY, FLAGS, async (flags, ports) => {
  const readFile = (path: string) => readFileSync(path, "utf8");
  const client = createClient({ ...ports, readFile }, { ...loadKubeconfig(flags.kubeconfig, readFile), userAgent: "overlay" });
  const informers = createInformerFactory({ ...ports, client });
  const keyFile = flags["encryption-key-file"];
  const cipher = keyFile ? new FrameCipher(readFileSync(keyFile), ports.random) : undefined;
  if (cipher && flags.carrier === "kernel") throw new FlagError("--encryption-key-file: the kernel's VXLAN can't encrypt packets");
  const own = (config: LinkConfig) => createOwnLink(config, flags["work-dir"]);
  const createLink = (config: LinkConfig) => {
    if (cipher) return createEncryptedLink(config, flags["work-dir"], cipher, ports.clock);
    if (!hasAddress(config.own)) throw new Error("this host is behind a router with NAT, which only encrypted packets can pass");
    if (flags.carrier === "process") return own(config);
    if (flags.carrier === "kernel") return createKernelLink(config);
    return createKernelLink(config).catch((error) => {
      ports.log.info("the kernel's VXLAN is not available, so this process carries the packets", { error: errorMessage(error) });
      return own(config);
    });
  };
  await runNft(rulesOf(flags.interface, flags["cluster-cidr"]));
  await run(["sh", "-c", acceptScript(flags["cluster-cidr"])]);
  const overlay = new Overlay(
    {
      ...ports,
      nodes: informers.informer(Nodes),
      ip: runIp,
      mtuOf,
      writeCniConfig(pods, isOwnKubelet) {
        // Flotilla's hosts may not have the plug-in for host ports.
        if (!isOwnKubelet) writeCniConfig(flags["cni-conf-dir"], cniConfig(pods, true));
        else if (flags["cni-config"] === "always") writeCniConfig(flags["cni-conf-dir"], cniConfig(pods, false));
      },
      createLink: (peer) => createLink({ name: flags.interface, own: peer, port: flags.port }),
    },
    { card: flags.interface, nodeName: flags["hostname-override"] || os.hostname() },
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
