import { type ChildProcess, execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";

const hasTools = ["nft", "ip", "tc", "unshare", "nsenter"].every(
  (tool) => spawnSync(tool, ["--version"]).error === undefined,
);

/** Why `TwoNetworks` is unavailable here, or false if it is available. */
export const skipReason =
  process.getuid?.() !== 0 || !existsSync("/dev/net/tun") || !hasTools
    ? "needs root, TUN and nft"
    : false;

export interface NetworkNamespace {
  /** Path of the network namespace. */
  network: string;
  address: string;
}

/** Two network namespaces connected by a veth pair, with both ends named eth0. */
export class TwoNetworks {
  private readonly started: ChildProcess[] = [];

  async create(): Promise<[NetworkNamespace, NetworkNamespace]> {
    const a = await this.namespace("10.9.9.1");
    const b = await this.namespace("10.9.9.2");
    this.run(
      a,
      "ip",
      "link",
      "add",
      "eth0",
      "type",
      "veth",
      "peer",
      "name",
      "eth0",
      "netns",
      b.network.split("/")[2]!,
    );
    for (const netns of [a, b]) {
      this.run(netns, "ip", "address", "add", `${netns.address}/24`, "dev", "eth0");
      this.run(netns, "ip", "link", "set", "eth0", "up");
    }
    return [a, b];
  }

  run({ network }: NetworkNamespace, ...argv: string[]): string {
    return execFileSync("nsenter", [`--net=${network}`, ...argv], { encoding: "utf8" });
  }

  /** Runs a Node.js script in one of the namespaces. Resolves on its first output. */
  async program({ network }: NetworkNamespace, text: string): Promise<ChildProcess> {
    const child = spawn("nsenter", [`--net=${network}`, process.execPath, "-e", text], {
      stdio: ["pipe", "pipe", "inherit"],
    });
    this.started.push(child);
    await once(child.stdout, "data");
    return child;
  }

  remove(): void {
    for (const child of this.started) child.kill("SIGKILL");
  }

  /** Starts a process that holds a new namespace. */
  private async namespace(address: string): Promise<NetworkNamespace> {
    const holder = spawn("unshare", ["--net", "sh", "-c", "echo ready; exec sleep 600"], {
      stdio: ["ignore", "pipe", "ignore"],
    });
    this.started.push(holder);
    await once(holder.stdout, "data");
    return { network: `/proc/${holder.pid}/ns/net`, address };
  }
}
