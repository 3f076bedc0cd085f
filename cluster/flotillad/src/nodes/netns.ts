import { existsSync, mkdirSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { type Logger, shellQuote } from "@flotilla/base";
import {
  getFamilies,
  getGateway,
  getHostAddress,
  localAddressCommands,
  type Network,
  type NodeSpec,
  toIpv6,
} from "@flotilla/cluster-spec";
import { type Link, ProcessNamespaces } from "@flotilla/node-agent";
import { run } from "@flotilla/process/command.ts";
import { mountPoints } from "@flotilla/process/mount-table.ts";
import { hasOtherUsers, isAlive, type ProcessId, signal } from "@flotilla/process/proc.ts";
import { startMapped, subordinateIdsProblem } from "@flotilla/process/subordinate-ids.ts";
import type { NodeConfig } from "@flotilla/rpc/node";
import { readRecord, type UserScope, withOwnerLabel, writeRecord } from "@flotilla/supervisor";
import type { Driver } from "./driver.ts";
import { FORWARD_IPV6, routerScript, routesThrough } from "./node-network.ts";

/** Every node subnet is a /24. */
const PREFIX_LENGTH = 24;
/** Returns a locally administered MAC address that ends with the last byte of an IPv4 address. */
const deriveMacAddress = (address: string): string =>
  `02:66:6c:74:00:${Number(address.split(".")[3]).toString(16).padStart(2, "0")}`;
/**
 * The gateway's interface. Without an address of its own, a bridge would change it as nodes come
 * and go.
 */
const BRIDGE = { device: "nodes", macAddress: deriveMacAddress("0.0.0.1") };

/**
 * Implements nodes as network namespaces. A veth pair connects each to a bridge in the cluster's
 * outer namespace:
 *
 *   outer namespace:  [bridge nodes, 172.30.0.1]
 *                       │ m-cp1          │ m-worker1
 *                     [eth0 of cp1]    [eth0 of worker1]
 *
 * Owns `<run>/ns/outer.net` and `<run>/ns/<node>.{net,uts}`. A namespace is bind-mounted on each of
 * these files, which keeps it alive. When rootless, it also owns a process that holds the user and
 * mount namespaces in which these mounts exist. Invariants:
 * 1. Nothing is created outside the outer namespace. An `Uplink` connects that to the host.
 * 2. These namespaces need no running process, so the network survives a crash of flotillad or any
 *    component.
 * 3. `<run>/ns/<node>.making` exists while the node's network is being created. If that was
 *    interrupted, it is recreated.
 */
export class NetnsDriver implements Driver {
  readonly capabilities = { managesNodes: true, sharesFileSystem: true, usesHostNetwork: true };
  private readonly dir: string;
  private readonly isRoot: boolean;
  private readonly log: Logger;
  private readonly processNamespaces: ProcessNamespaces;
  private readonly scope: UserScope | undefined;
  /** Why systemd didn't take an agent into the scope. */
  private scopeError: Error | undefined;

  constructor(
    dir: string,
    { isRoot }: { isRoot: boolean },
    deps: { log: Logger; scope?: UserScope | undefined },
  ) {
    this.dir = dir;
    this.isRoot = isRoot;
    this.log = deps.log;
    this.scope = deps.scope;
    this.processNamespaces = new ProcessNamespaces(join(dir, "processes"));
  }

  async ensure(nodes: readonly NodeSpec[], network: Network): Promise<void> {
    mkdirSync(this.dir, { recursive: true });
    if (!this.isRoot) await this.ensureHolder();
    for (const name of this.interrupted()) {
      // The kernel deletes a namespace's interfaces asynchronously, and until then their names
      // can't be reused.
      await run([...this.enterGateway(), "ip", "link", "delete", `m-${name}`]).catch((error) =>
        this.log.debug("an incomplete network had no veth pair to delete", { name, error }),
      );
      await this.unpin(name);
    }

    const pinned = await this.pinned();
    const missing = nodes.filter((node) => !pinned.has(this.file(node.name, "net")));
    const outer = pinned.has(this.file("outer", "net")) ? [] : this.outerScript(network);

    // The shell creates all nodes in parallel and then waits for each. It fails if any of them
    // fails.
    const each = missing.flatMap((node) => [
      "(",
      ...this.nodeScript(node, network),
      ") &",
      'jobs="$jobs $!"',
    ]);
    const script = [...outer, "jobs=", ...each, "for job in $jobs; do wait $job; done"];
    if (outer.length + missing.length > 0) {
      await run([...this.privileged(), "sh", "-eu"], { stdin: script.join("\n") });
    }
  }

  limits(): string[] {
    // If the host has no subordinate IDs, the doctor reports that.
    const lacksUsers =
      !this.isRoot && !hasOtherUsers(this.holder().pid) && !subordinateIdsProblem();
    return [
      ...(lacksUsers
        ? [
            "Containers can only run as root until the cluster is started again: flotilla stop, flotilla start",
          ]
        : []),
      ...(this.scopeError
        ? [
            `CPU and memory limits are not enforced, because systemd delegated no cgroup: ${this.scopeError.message}`,
          ]
        : []),
    ];
  }

  /**
   * Adds a process to the cluster's systemd scope, which delegates cgroups to it. Without cgroups,
   * a node still works. Its container runtime reports that it can't enforce limits.
   */
  async delegateCgroups(pid: number): Promise<void> {
    await this.scope?.add(pid).catch((error: Error) => {
      this.log.warn("systemd delegated no cgroup", { error });
      this.scopeError = error;
    });
  }

  async routeThrough(node: NodeSpec, network: Network): Promise<void> {
    await run([...this.enterGateway(), "ip", "-batch", "-"], {
      stdin: routesThrough(node, network, BRIDGE.device).join("\n"),
    });
  }

  /**
   * Returns the files of the outer namespace and of the user namespace that owns it, as processes
   * outside of both see them.
   */
  outside(): { net: string; user: string } {
    const outer = this.file("outer", "net");
    const pid = this.isRoot ? undefined : this.holder().pid;
    return pid === undefined
      ? { net: outer, user: "/proc/self/ns/user" }
      : { net: `/proc/${pid}/root${outer}`, user: `/proc/${pid}/ns/user` };
  }

  enterGateway(): string[] {
    return [...this.privileged(), "nsenter", `--net=${this.file("outer", "net")}`];
  }

  async gatewayLink(): Promise<Link> {
    return BRIDGE;
  }

  readonly enterNode = ({ name }: NodeSpec): string[] => [
    ...this.privileged(),
    "nsenter",
    `--net=${this.file(name, "net")}`,
    `--uts=${this.file(name, "uts")}`,
  ];

  sandbox({ name, address }: NodeSpec): NodeConfig["sandbox"] {
    const value = {
      bridgeNetwork: this.file("outer", "net"),
      bridgePort: `m-${name}`,
      macAddress: deriveMacAddress(address),
      pidNamespacesDir: join(this.dir, "processes"),
    };
    return { $case: "namespaces", value };
  }

  async remove(node: NodeSpec): Promise<void> {
    // A socket that is still closing would keep the namespace and its veth pair alive, and a new
    // node couldn't get the name.
    await run([...this.enterGateway(), "ip", "link", "delete", `m-${node.name}`]).catch((error) =>
      this.log.debug("a node had no veth pair to delete", { node: node.name, error }),
    );
    this.processNamespaces.remove(node.name);
    await this.unpin(node.name);
  }

  private async unpin(name: string): Promise<void> {
    const files = [this.file(name, "net"), this.file(name, "uts")];
    const pinned = await this.pinned();
    // The kernel deletes the namespace with its eth0, and then the veth peer on the bridge.
    for (const file of files) {
      if (pinned.has(file)) await run([...this.privileged(), "umount", file]);
    }
    for (const file of [...files, this.file(name, "making")]) rmSync(file, { force: true });
  }

  /** Returns the names of the nodes, and "outer", whose networks are incomplete. */
  private interrupted(): string[] {
    return readdirSync(this.dir)
      .filter((name) => name.endsWith(".making"))
      .map((name) => name.slice(0, -".making".length));
  }

  async destroy(): Promise<void> {
    this.scopeError = undefined;
    if (!existsSync(this.dir)) return;
    const holder = readRecord(this.holderFile);
    for (const name of readdirSync(this.dir)) {
      if (name.endsWith(".net")) this.processNamespaces.remove(name.slice(0, -".net".length));
    }
    if (!this.isRoot) {
      signal(holder, "SIGKILL");
    } else {
      // The kernel deletes the bridge and all interfaces once their namespaces are no longer
      // mounted anywhere.
      for (const file of await this.pinned()) {
        await run(["umount", file]).catch((error) => this.log.warn("could not unmount", { error }));
      }
    }
    rmSync(this.dir, { recursive: true, force: true });
  }

  private file(name: string, kind: "net" | "uts" | "making"): string {
    return join(this.dir, `${name}.${kind}`);
  }

  private outerScript(network: Network): string[] {
    const outer = shellQuote(this.file("outer", "net"));
    const marker = shellQuote(this.file("outer", "making"));
    const inside = `nsenter --net=${outer}`;
    const hasIPv6 = getFamilies(network).includes("IPv6");
    return [
      `: > ${marker}`,
      `: > ${outer}`,
      `unshare --net=${outer} true`,
      `${inside} ip -batch - <<'END'`,
      "link set lo up",
      `link add nodes address ${BRIDGE.macAddress} type bridge stp_state 0 forward_delay 0`,
      `address add ${getGateway(network, "IPv4")}/${PREFIX_LENGTH} dev nodes`,
      ...(hasIPv6 ? [`address add ${getGateway(network, "IPv6")}/64 dev nodes nodad`] : []),
      "link set nodes up",
      ...localAddressCommands(network, "nodes"),
      "END",
      ...(hasIPv6 ? [`${inside} sh -c 'echo 1 > ${FORWARD_IPV6}'`] : []),
      `rm ${marker}`,
    ];
  }

  private nodeScript(node: NodeSpec, network: Network): string[] {
    const net = shellQuote(this.file(node.name, "net"));
    const uts = shellQuote(this.file(node.name, "uts"));
    const marker = shellQuote(this.file(node.name, "making"));
    const veth = `m-${node.name}`;
    const hasIPv6 = getFamilies(network).includes("IPv6");

    return [
      `: > ${marker}`,
      `: > ${net}`,
      `: > ${uts}`,
      `unshare --net=${net} --uts=${uts} hostname ${node.name}`,
      // ip's batch mode has no escaping, so the namespace is passed as a file descriptor.
      `nsenter --net=${shellQuote(this.file("outer", "net"))} ip -batch - 3< ${net} <<'END'`,
      `link add ${veth} type veth peer name eth0 address ${deriveMacAddress(node.address)} netns /proc/self/fd/3`,
      `link set ${veth} master nodes up`,
      "END",
      `nsenter --net=${net} sh -eu <<'OUT'`,
      "ip -batch - <<'END'",
      "link set lo up",
      `address add ${node.address}/${PREFIX_LENGTH} dev eth0`,
      "link set eth0 up",
      `route add default via ${getGateway(network, "IPv4")}`,
      `route add ${getHostAddress(network, "IPv4")} via ${getGateway(network, "IPv4")}`,
      ...(hasIPv6
        ? [
            `address add ${toIpv6(node.address)}/64 dev eth0 nodad`,
            `route add ::/0 via ${getGateway(network, "IPv6")}`,
            `route add ${getHostAddress(network, "IPv6")} via ${getGateway(network, "IPv6")}`,
          ]
        : []),
      "END",
      ...routerScript(network),
      "OUT",
      `rm ${marker}`,
    ];
  }

  /**
   * Returns the files on which a namespace is mounted. The mounts outlive flotillad, but not a
   * reboot, which leaves empty files.
   */
  private async pinned(): Promise<Set<string>> {
    const names = existsSync(this.dir)
      ? readdirSync(this.dir).filter((name) => /\.(net|uts)$/.test(name))
      : [];
    if (names.length === 0) return new Set();
    const table = await run([...this.privileged(), "cat", "/proc/self/mountinfo"]);
    const mounted = new Set(mountPoints(table));
    return new Set(names.map((name) => join(this.dir, name)).filter((file) => mounted.has(file)));
  }

  private get holderFile(): string {
    return join(this.dir, "holder.json");
  }

  /**
   * Returns the command prefix for privileged commands. When rootless, they run in a user namespace
   * that maps this user to root.
   */
  private privileged(): string[] {
    if (this.isRoot) return [];
    return [
      "nsenter",
      `--target=${this.holder().pid}`,
      "--user",
      "--preserve-credentials",
      "--mount",
      "--net",
    ];
  }

  private holder(): ProcessId {
    const holder = readRecord(this.holderFile);
    if (!holder || !isAlive(holder)) {
      throw new Error("the cluster's user namespace is gone; run `flotilla start`");
    }
    return holder;
  }

  private async ensureHolder(): Promise<void> {
    const before = readRecord(this.holderFile);
    if (before && isAlive(before)) return;
    const sleep = [
      ...withOwnerLabel(this.holderFile),
      "sh",
      "-c",
      "exec sleep infinity < /dev/null > /dev/null 2>&1",
    ];
    const child = await startMapped(sleep, ["--net", "--mount"], { detached: true }).catch(
      (error) => {
        throw new Error(
          `could not create a user namespace (${error.message}). For a remedy, run: flotilla doctor`,
          { cause: error },
        );
      },
    );
    child.unref();
    child.stdin?.end();
    for (const stream of [child.stdout, child.stderr]) stream?.destroy();
    writeRecord(this.holderFile, child.pid!, 0);
  }
}
