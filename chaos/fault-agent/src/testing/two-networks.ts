import { type ChildProcess, execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const hasTools = ["nft", "ip", "unshare", "nsenter"].every((tool) => spawnSync(tool, ["--version"]).error === undefined);

/** Why `TwoNetworks` don't work here; false if they do. */
export const cannot = process.getuid?.() !== 0 || !existsSync("/dev/net/tun") || !hasTools ? "needs root, TUN and nft" : false;

export interface Place {
  /** File of the network namespace. */
  network: string;
  address: string;
}

/** Two network namespaces that a cable joins. Their cards are called eth0. */
export class TwoNetworks {
  readonly workDir = mkdtempSync(join(tmpdir(), "flotilla-networks-"));
  private readonly started: ChildProcess[] = [];

  async create(): Promise<[Place, Place]> {
    const [a, b] = [await this.namespace("10.9.9.1"), await this.namespace("10.9.9.2")];
    this.run(a, "ip", "link", "add", "eth0", "type", "veth", "peer", "name", "eth0", "netns", b.network.split("/")[2]!);
    for (const place of [a, b]) {
      this.run(place, "ip", "address", "add", `${place.address}/24`, "dev", "eth0");
      this.run(place, "ip", "link", "set", "eth0", "up");
    }
    return [a, b];
  }

  run({ network }: Place, ...argv: string[]): string {
    return execFileSync("nsenter", [`--net=${network}`, ...argv], { encoding: "utf8" });
  }

  /** Runs a program of Node in one of the networks. Resolves when it has printed something. */
  async program({ network }: Place, text: string): Promise<ChildProcess> {
    const child = spawn("nsenter", [`--net=${network}`, process.execPath, "-e", text], { stdio: ["pipe", "pipe", "inherit"] });
    this.started.push(child);
    await once(child.stdout, "data");
    return child;
  }

  remove(): void {
    for (const child of this.started) child.kill("SIGKILL");
    rmSync(this.workDir, { recursive: true });
  }

  /** Starts a process that holds a new namespace. */
  private async namespace(address: string): Promise<Place> {
    const holder = spawn("unshare", ["--net", "sh", "-c", "echo ready; exec sleep 600"], { stdio: ["ignore", "pipe", "ignore"] });
    this.started.push(holder);
    await once(holder.stdout, "data");
    return { network: `/proc/${holder.pid}/ns/net`, address };
  }
}
