import { mkdtempSync, readdirSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { FLOTILLA, ok, type Result, ROOT, type RunOptions, run } from "../../support/run.ts";

/**
 * Directories of which each simulated host has a private copy. Binaries and libraries are shared
 * with the real host.
 */
const PRIVATE_DIRS = ["/etc", "/var/lib", "/var/log"];

/** Simulated hosts with their own network, mount and PID namespaces, created by examples/hosts. */
export class Lan {
  readonly dir = mkdtempSync(join(tmpdir(), "flotilla-hosts-"));

  /** @param behindNat puts the host behind its own NAT router */
  async addHost(name: string, behindNat = false): Promise<Host> {
    const printed = await this.run("up", "--offline", ...(behindNat ? ["--nat"] : []), name);
    const address = /has the address (\S+)/.exec(printed)![1]!;
    const dir = join(this.dir, name);
    return new Host(name, address, dir, Number(readFileSync(join(dir, "pid"), "utf8")));
  }

  async destroy(): Promise<void> {
    await this.run("down");
  }

  private run(...args: string[]): Promise<string> {
    return ok("sh", [join(ROOT, "examples/hosts/hosts.sh"), ...args], {
      env: { HOSTS_DIR: this.dir },
    });
  }
}

export class Host {
  readonly name: string;
  readonly address: string;
  private readonly dir: string;
  /** The host's init process, in the test's PID namespace. */
  readonly pid: number;

  constructor(name: string, address: string, dir: string, pid: number) {
    this.name = name;
    this.address = address;
    this.dir = dir;
    this.pid = pid;
  }

  /** The directory of the images that its pods can use without a registry. */
  get images(): string {
    return join(this.dir, "_var_lib/flotilla/images");
  }

  /** The host's log directory, as seen from the test. */
  get logs(): string {
    return join(this.dir, "_var_log");
  }

  /** Kills all of the host's processes at once. */
  powerOff(): void {
    process.kill(this.pid, "SIGKILL");
  }

  /** Runs a command on the host. */
  try(command: string, args: string[], options: RunOptions = {}): Promise<Result> {
    const inside = [`--target=${this.pid}`, "--mount", "--net", "--uts", "--pid", "--"];
    return run("nsenter", [...inside, command, ...args], {
      ...options,
      env: { HOME: this.dir, ...options.env },
    });
  }

  async sh(script: string, options: RunOptions = {}): Promise<string> {
    const result = await this.try("sh", ["-c", script], options);
    if (result.code !== 0) {
      throw new Error(
        `${this.name}: ${script} ended with ${result.code}: ${result.stdout}${result.stderr}`,
      );
    }
    return result.stdout;
  }

  flotilla(...args: string[]): Promise<Result> {
    return this.try(FLOTILLA, args, { env: { FLOTILLA_COMMAND: "flotilla" } });
  }

  /**
   * Lists the host's current state: files in its private directories, network interfaces, nftables
   * tables, routes and processes.
   */
  async traces(): Promise<string[]> {
    const files = PRIVATE_DIRS.flatMap((path) => {
      const dir = join(this.dir, path.replaceAll("/", "_"));
      const entries = readdirSync(dir, { recursive: true, withFileTypes: true }).filter(
        (entry) => !entry.isDirectory(),
      );
      return entries.map((entry) => path + join(entry.parentPath, entry.name).slice(dir.length));
    });
    const interfaces = await this.sh("ls /sys/class/net");
    const tables = await this.sh("nft list tables");
    const routes = await this.sh("ip -4 route show table all");
    const processes = await this.sh("ps -eo args=");
    // Tools such as iptables leave lock files behind.
    const run = await this.sh("find /run -type f -not -name '*.lock'");
    // The timeout appears with its default value when the kernel loads the module.
    const sysctls = await this.sh(`cd /proc/sys/net; grep -r . ipv4/conf
      cat netfilter/nf_conntrack_tcp_timeout_established 2>/dev/null || echo 432000`);
    const lines = [interfaces, tables, routes, processes, run, sysctls].join("").split("\n");
    return [...files, ...lines].sort();
  }
}
