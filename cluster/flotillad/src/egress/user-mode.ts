import { closeSync, openSync } from "node:fs";
import { join } from "node:path";
import type { Clock, Logger, Random } from "@flotilla/base";
import type { Install, Layout } from "@flotilla/cluster-spec";
import { getHostAddress, isIPv6Only, type Network } from "@flotilla/cluster-spec";
import { run } from "@flotilla/process/command.ts";
import { Supervised } from "@flotilla/supervisor";
import { type Driver, findBinary, natScript } from "../nodes/index.ts";
import type { Uplink, UplinkOptions } from "./uplink.ts";

/**
 * Addresses between the outer namespace and the user-mode network stack. They are link-local, so
 * they don't shadow addresses that pods may need. The stack maps `host` to the host's 127.0.0.1.
 */
const LINK = { range: "169.254.77.0/24", guest: "169.254.77.100", host: "169.254.77.2" };

interface Namespaces {
  net: string;
  user: string;
}

/** The supported user-mode network stacks and their arguments. The first one installed is used. */
const NETWORK_STACKS: Record<string, (namespaces: Namespaces) => string[]> = {
  slirp4netns: ({ net, user }) => [
    ...[
      "--configure",
      "--mtu=65520",
      `--cidr=${LINK.range}`,
      "--netns-type=path",
      `--userns-path=${user}`,
    ],
    ...[net, "uplink"],
  ],
  pasta: ({ net, user }) => [
    ...[
      "--foreground",
      "--quiet",
      "--config-net",
      "--ns-ifname",
      "uplink",
      "--netns",
      net,
      "--userns",
      user,
    ],
    ...["--address", LINK.guest, "--netmask", "24", "--gateway", LINK.host, "--ipv4-only"],
    // By default pasta would open each port that the outer namespace listens on, also on the host.
    ...["--tcp-ports", "none", "--udp-ports", "none", "--tcp-ns", "none", "--udp-ns", "none"],
  ],
};

/** Returns the error code of opening a device file, or undefined if this process can open it. */
export function probeDevice(path: string): string | undefined {
  try {
    closeSync(openSync(path, "r+"));
    return undefined;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code ?? "EIO";
  }
}

const IPV4_ONLY =
  "Pods reach neither this host nor the Internet: without root, only pods with IPv4 addresses do";

/**
 * The uplink of a rootless cluster: slirp4netns or pasta reads packets from the outer namespace and
 * opens the connections as an unprivileged process. Rootless Docker and Podman do the same.
 */
export class UserModeNetwork implements Uplink {
  private readonly driver: Driver;
  private readonly env: { PATH: string };
  private readonly process: Supervised;
  private binary = "";

  /**
   * @param namespaces returns the files of the outer namespace and its user namespace, as this
   *   process sees them
   */
  constructor(
    layout: Layout,
    namespaces: () => Namespaces,
    deps: { clock: Clock; random: Random; log: Logger; driver: Driver; install: Install },
  ) {
    this.driver = deps.driver;
    this.env = { PATH: deps.install.path };
    this.process = new Supervised(
      {
        component: "uplink",
        argv: () => [this.binary, ...NETWORK_STACKS[this.binary]!(namespaces())],
        env: this.env,
        logFile: join(layout.logs, "uplink.log"),
        recordFile: join(layout.run, "uplink.json"),
      },
      deps,
    );
  }

  async open(network: Network, { isIsolated }: UplinkOptions = {}): Promise<string[]> {
    const found = Object.keys(NETWORK_STACKS).find((name) => findBinary(name, this.env.PATH));
    if (!found || probeDevice("/dev/net/tun")) {
      if (!isIsolated) return []; // the doctor reports both
      throw new Error("without root, it needs slirp4netns or pasta, and access to /dev/net/tun");
    }
    this.binary = found;
    const host = getHostAddress(network, "IPv4");
    const toHost = {
      nft: `ip daddr ${host} dnat to ${LINK.host}`,
      iptables: `-d ${host} -j DNAT --to-destination ${LINK.host}`,
    };
    const rules = natScript([
      { chain: "prerouting", ...toHost },
      { chain: "output", ...toHost },
      {
        chain: "postrouting",
        nft: 'oifname "uplink" masquerade',
        iptables: "-o uplink -j MASQUERADE",
      },
    ]);
    await run([...this.driver.enterGateway(), "sh", "-eu"], {
      stdin: `echo 1 > /proc/sys/net/ipv4/ip_forward\n${rules}`,
    });
    this.process.start();
    return isIPv6Only(network) ? [IPV4_ONLY] : [];
  }

  async close(): Promise<void> {
    if (this.process.adoptable()) this.process.start(); // an earlier flotillad may have started it
    await this.process.stop(0);
  }
}
