import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parseAddressRanges } from "@flotilla/base";
import { RuleChannel } from "@flotilla/forwarding";
import { FlagError, type FlagSpecs, runMain } from "@flotilla/process";
import { createCloud } from "./assemble.ts";
import { autoscalerTls } from "./credentials.ts";
import { diskFolders } from "./disk-folders.ts";
import { applyRoutes } from "./kernel-routes.ts";
import { connectMachines } from "./machines.ts";
import { parseGroup } from "./node-groups.ts";
import { fileStore } from "./records.ts";

const FLAGS = {
  address: { type: "string", default: "127.0.0.1", help: "address at which instances reach the cloud" },
  port: { type: "int", default: 8770, help: "port of the HTTP API" },
  "autoscaler-port": { type: "int", default: 8771, help: "port of the gRPC interface for cluster-autoscaler" },
  "data-dir": { type: "string", default: "", help: "folder with the records and the volumes of the cloud" },
  "token-file": { type: "string", default: "", isFile: true, help: "file with the token that clients of the HTTP API need" },
  "machines-dir": { type: "string", default: "", help: "folder with the root folders of all machines" },
  "control-socket": { type: "string", default: "", help: "path of the unix socket at which flotillad makes machines" },
  "services-socket": { type: "string", default: "", help: "path of the unix socket at which the relay takes the rules of load balancers" },
  region: { type: "string", default: "eu-1", help: "the region of all zones" },
  zones: { type: "list", default: [], help: "names of the zones" },
  "node-groups": { type: "list", default: [], help: "groups of instances that an autoscaler can change, such as pool=0:5:small" },
  "load-balancer-addresses": {
    type: "string",
    default: "",
    help: "addresses for load balancers: FIRST-LAST, or one such range of each family",
  },
  "visible-clients": { type: "list", default: [], help: "ranges of clients whose address instances can see behind a load balancer" },
} satisfies FlagSpecs;

await runMain("flotilla-cloud", "Pretends to be a cloud whose instances are the machines of a cluster.", FLAGS, async (flags, ports) => {
  for (const name of ["data-dir", "token-file", "machines-dir", "control-socket", "services-socket", "load-balancer-addresses"] as const)
    if (!flags[name]) throw new FlagError(`--${name} is missing`);
  if (flags.zones.length === 0) throw new FlagError("--zones needs at least one name");
  mkdirSync(join(flags["data-dir"], "volumes"), { recursive: true });
  const relay = new RuleChannel(ports, flags["services-socket"]);
  const cloud = await createCloud(
    {
      ...ports,
      machines: connectMachines(flags["control-socket"], ports.clock),
      store: fileStore(join(flags["data-dir"], "cloud.json")),
      disks: diskFolders(join(flags["data-dir"], "volumes"), flags["machines-dir"]),
      publish: (rules) => relay.send(rules),
      route: applyRoutes,
    },
    {
      address: flags.address,
      token: readFileSync(flags["token-file"], "utf8").trim(),
      tls: autoscalerTls(
        join(flags["data-dir"], "autoscaler"),
        { address: flags.address, port: flags["autoscaler-port"] },
        { now_ms: ports.clock.now(), random: ports.random },
      ),
      port: flags.port,
      autoscalerPort: flags["autoscaler-port"],
      zones: flags.zones.map((id) => ({ id, region: flags.region })),
      groups: flags["node-groups"].map(parseGroup),
      loadBalancerAddresses: parseAddressRanges(flags["load-balancer-addresses"]),
      visible: flags["visible-clients"],
    },
  );
  return {
    async stop() {
      relay.close();
      await cloud.stop();
    },
  };
});
