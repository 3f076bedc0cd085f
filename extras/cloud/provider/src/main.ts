import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parseAddressRanges } from "@flotilla/base";
import { RuleChannel } from "@flotilla/forwarding";
import { FlagError, type FlagSpecs, runMain } from "@flotilla/process";
import { createCloud } from "./app.ts";
import { autoscalerTls } from "./credentials.ts";
import { directoryDisks } from "./directory-disks.ts";
import { connectHypervisor } from "./hypervisor.ts";
import { applyRoutes } from "./kernel-routes.ts";
import { parseGroup } from "./node-groups.ts";
import { fileStore } from "./records.ts";

const FLAGS = {
  address: {
    type: "string",
    default: "127.0.0.1",
    help: "address at which instances reach the cloud",
  },
  port: { type: "int", default: 8770, help: "port of the HTTP API" },
  "autoscaler-port": {
    type: "int",
    default: 8771,
    help: "port of the gRPC interface for cluster-autoscaler",
  },
  "data-dir": { type: "string", default: "", help: "directory for the cloud's state and volumes" },
  "token-file": {
    type: "string",
    default: "",
    isFile: true,
    help: "file with the token that clients of the HTTP API need",
  },
  "nodes-dir": {
    type: "string",
    default: "",
    help: "directory that contains the root directories of all nodes",
  },
  "control-socket": { type: "string", default: "", help: "path of flotillad's control socket" },
  "services-socket": {
    type: "string",
    default: "",
    help: "path of the relay's socket for load balancer rules",
  },
  region: { type: "string", default: "eu-1", help: "the region of all zones" },
  zones: { type: "list", default: [], help: "names of the zones" },
  "node-groups": {
    type: "list",
    default: [],
    help: "groups of instances that an autoscaler can change, such as pool=0:5:small",
  },
  "load-balancer-addresses": {
    type: "string",
    default: "",
    help: "addresses for load balancers: FIRST-LAST, or one such range of each family",
  },
  "visible-clients": {
    type: "list",
    default: [],
    help: "CIDRs of clients whose source IP a load balancer can preserve",
  },
} satisfies FlagSpecs;

await runMain(
  "flotilla-cloud",
  "Simulates a cloud provider whose instances are the nodes of a cluster.",
  FLAGS,
  async (flags, deps) => {
    for (const name of [
      "data-dir",
      "token-file",
      "nodes-dir",
      "control-socket",
      "services-socket",
      "load-balancer-addresses",
    ] as const) {
      if (!flags[name]) throw new FlagError(`--${name} is missing`);
    }
    if (flags.zones.length === 0) throw new FlagError("--zones needs at least one name");

    mkdirSync(join(flags["data-dir"], "volumes"), { recursive: true });
    const relay = new RuleChannel(deps, flags["services-socket"]);
    const cloud = await createCloud(
      {
        ...deps,
        hypervisor: connectHypervisor(flags["control-socket"], deps.clock),
        store: fileStore(join(flags["data-dir"], "cloud.json")),
        disks: directoryDisks(join(flags["data-dir"], "volumes"), flags["nodes-dir"]),
        publish: (rules) => relay.send(rules),
        route: applyRoutes,
      },
      {
        address: flags.address,
        token: readFileSync(flags["token-file"], "utf8").trim(),
        tls: autoscalerTls(
          join(flags["data-dir"], "autoscaler"),
          { address: flags.address, port: flags["autoscaler-port"] },
          { nowMs: deps.clock.now(), random: deps.random },
        ),
        port: flags.port,
        autoscalerPort: flags["autoscaler-port"],
        zones: flags.zones.map((id) => ({ id, region: flags.region })),
        groups: flags["node-groups"].map(parseGroup),
        loadBalancerAddresses: parseAddressRanges(flags["load-balancer-addresses"]),
        visibleClients: flags["visible-clients"],
      },
    );

    return {
      async stop() {
        relay.close();
        await cloud.stop();
      },
    };
  },
);
