import { mkdtempSync, readdirSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { FLOTILLA, ok, type Result, ROOT, type RunOptions, run } from "../../support/run.ts";

/** Folders of which each host has its own copy. Programs and their libraries are this machine's. */
const PRIVATE_DIRS = ["/etc", "/var/lib", "/var/log"];

/** Hosts with their own networks, file systems, process numbers and firewalls, as examples/hosts makes them for people, too. */
export class Lan {
  readonly dir = mkdtempSync(join(tmpdir(), "flotilla-hosts-"));

  /** @param behindNat gives the host a router of its own, which hides it from all others */
  async addHost(name: string, behindNat = false): Promise<Host> {
    const printed = await this.run("up", ...(behindNat ? ["--nat"] : []), name);
    const address = /has the address (\S+)/.exec(printed)![1]!;
    const dir = join(this.dir, name);
    return new Host(name, address, dir, Number(readFileSync(join(dir, "pid"), "utf8")));
  }

  async destroy(): Promise<void> {
    await this.run("down");
  }

  private run(...args: string[]): Promise<string> {
    return ok("sh", [join(ROOT, "examples/hosts/hosts.sh"), ...args], { env: { HOSTS_DIR: this.dir } });
  }
}

export class Host {
  readonly name: string;
  readonly address: string;
  private readonly dir: string;
  /** The first process of the host, as this machine numbers it. */
  readonly pid: number;

  constructor(name: string, address: string, dir: string, pid: number) {
    this.name = name;
    this.address = address;
    this.dir = dir;
    this.pid = pid;
  }

  /** The folder with the images that its pods can use without a registry. */
  get images(): string {
    return join(this.dir, "_var_lib/flotilla/images");
  }

  /** The host's folder for logs, as this machine sees it. */
  get logs(): string {
    return join(this.dir, "_var_log");
  }

  /** Ends everything on the host at once. */
  powerOff(): void {
    process.kill(this.pid, "SIGKILL");
  }

  /** Runs a command on the host. */
  try(command: string, args: string[], options: RunOptions = {}): Promise<Result> {
    const inside = [`--target=${this.pid}`, "--mount", "--net", "--uts", "--pid", "--"];
    return run("nsenter", [...inside, command, ...args], options);
  }

  async sh(script: string, options: RunOptions = {}): Promise<string> {
    const result = await this.try("sh", ["-c", script], options);
    if (result.code !== 0) throw new Error(`${this.name}: ${script} ended with ${result.code}: ${result.stdout}${result.stderr}`);
    return result.stdout;
  }

  flotilla(...args: string[]): Promise<Result> {
    return this.try(FLOTILLA, args, { env: { FLOTILLA_COMMAND: "flotilla" } });
  }

  /** What is on the host now: files in its own folders, network cards, and tables of the firewall. */
  async traces(): Promise<string[]> {
    const files = PRIVATE_DIRS.flatMap((path) => {
      const dir = join(this.dir, path.replaceAll("/", "_"));
      const entries = readdirSync(dir, { recursive: true, withFileTypes: true }).filter((entry) => !entry.isDirectory());
      return entries.map((entry) => path + join(entry.parentPath, entry.name).slice(dir.length));
    });
    const interfaces = await this.sh("ls /sys/class/net");
    const tables = await this.sh("nft list tables");
    const routes = await this.sh("ip -4 route show table all");
    const processes = await this.sh("ps -eo args=");
    // Programs such as iptables leave their lock.
    const run = await this.sh("find /run -type f -not -name '*.lock'");
    return [...files, ...`${interfaces}${tables}${routes}${processes}${run}`.split("\n")].sort();
  }
}
