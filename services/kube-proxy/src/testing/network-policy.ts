// A test runs this script in its own network namespace. It isolates one pod on a bridge, and prints
// as JSON whether the other pod reaches it before and afterward.
import { writeFileSync } from "node:fs";
import { waitFor } from "@flotilla/base";
import { runNft } from "@flotilla/forwarding/kernel.ts";
import { systemClock } from "@flotilla/process";
import { capture } from "@flotilla/process/command.ts";
import { redirectBridges } from "../bridge-redirects.ts";
import { compile } from "../network-policy/compile.ts";
import { render } from "../network-policy/nft.ts";
import { parsePolicy } from "../network-policy/policy.ts";
import { replaceAll } from "../nft/script.ts";
import { listPodBridges } from "../pod-bridges.ts";
import { createPodNetwork } from "./pod-network.ts";

const inClient = await createPodNetwork();
writeFileSync("/proc/sys/net/ipv4/ip_forward", "1");

async function canConnect(timeoutMs: number): Promise<boolean> {
  const client = `net.connect(8080, "10.244.1.6").resume().on("end", () => process.exit()).setTimeout(${timeoutMs}, () => process.exit(1))`;
  return (await capture([...inClient, process.execPath, "-e", client])).code === 0;
}

const node = { metadata: { name: "a" }, spec: { podCIDRs: ["10.244.1.0/24"] } };
// The kernel can take a second to report the carrier of a new interface.
await waitFor(systemClock, { intervalMs: 50 }, () => listPodBridges(node).length > 0);
await redirectBridges(listPodBridges(node));
const before = await canConnect(10_000);

const policy = parsePolicy({
  metadata: { namespace: "x", name: "deny" },
  spec: { podSelector: {}, policyTypes: ["Ingress"] },
});
const pod = { namespace: "x", labels: {}, node: "a", ips: ["10.244.1.6"], ports: [] };
const compiled = compile(
  { policies: [policy], pods: [pod], namespaces: new Map([["x", {}]]) },
  { node: "a", nodes: [], services: [] },
);
await runNft(replaceAll(render(compiled, [])));

const after = await canConnect(1000);
process.stdout.write(JSON.stringify({ before, after }), () => process.exit());
