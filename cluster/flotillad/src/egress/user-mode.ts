import { access, constants } from "node:fs/promises";
import { basename, join } from "node:path";
import type { Clock, Logger, Random } from "@flotilla/base";
import type { Install, Layout } from "@flotilla/cluster-spec";
import { hostAddressOf, isIPv6Only, type Network } from "@flotilla/cluster-spec";
import { run } from "@flotilla/process/command.ts";
import { Supervised } from "@flotilla/supervisor";
import { type Driver, natScript } from "../nodes/index.ts";
import type { Uplink } from "./uplink.ts";

/**
 * Addresses between the outer namespace and the user-mode network stack. They are link-local, so they don't shadow addresses that pods may
 * need. The stack maps `host` to the host's 127.0.0.1.
 */
const LINK = { range: "169.254.77.0/24", guest: "169.254.77.100", host: "169.254.77.2" };

interface Namespaces {
  net: string;
  user: string;
}

/** The supported user-mode network stacks and their arguments. The first one installed is used. */
const NETWORK_STACKS: Record<string, (namespaces: Namespaces) => string[]> = {
  slirp4netns: ({ net, user }) => [
    ...["--configure", "--mtu=65520", `--cidr=${LINK.range}`, "--netns-type=path", `--userns-path=${user}`],
    ...[net, "uplink"],
  ],
  pasta: ({ net, user }) => [
    ...["--foreground", "--quiet", "--config-net", "--ns-ifname", "uplink", "--netns", net, "--userns", user],
    ...["--address", LINK.guest, "--netmask", "24", "--gateway", LINK.host, "--ipv4-only"],
    // By default pasta would open each port that the outer namespace listens on, also on the host.
    ...["--tcp-ports", "none", "--udp-ports", "none", "--tcp-ns", "none", "--udp-ns", "none"],
  ],
};

const NO_STACK_MESSAGE =
  "Pods reach neither this host nor the Internet: without root that takes slirp4netns or pasta. Install one and run `flotilla up` again";

/** udev makes it world-accessible. On hosts without udev it may be root-only. */
const TUN = "/dev/net/tun";

const NO_TUN_MESSAGE = `Pods reach neither this host nor the Internet: this user cannot open ${TUN}. Run \`sudo chmod 666 ${TUN}\`, then \`flotilla up\` again`;

const IPV4_ONLY = "Pods reach neither this host nor the Internet: without root, only pods with IPv4 addresses do";

/**
 * The uplink of a rootless cluster: slirp4netns or pasta reads packets from the outer namespace and opens the connections as an
 * unprivileged process. Rootless Docker and Podman do the same.
 */
export class UserModeNetwork implements Uplink {
  private readonly driver: Driver;
  private readonly env: { PATH: string };
  private readonly process: Supervised;
  private binary = "";

  /** @param namespaces returns the files of the outer namespace and its user namespace, as this process sees them */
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

  async open(network: Network): Promise<string[]> {
    // The command fails if neither binary is installed.
    const found = await run(["sh", "-c", `command -v ${Object.keys(NETWORK_STACKS).join(" || command -v ")}`], { env: this.env }).catch(
      () => "",
    );
    if (!found) return [NO_STACK_MESSAGE];
    const mayOpen = await access(TUN, constants.R_OK | constants.W_OK).then(
      () => true,
      () => false,
    );
    if (!mayOpen) return [NO_TUN_MESSAGE];
    this.binary = basename(found.trim());
    const host = hostAddressOf(network, "IPv4");
    const toHost = { nft: `ip daddr ${host} dnat to ${LINK.host}`, iptables: `-d ${host} -j DNAT --to-destination ${LINK.host}` };
    const rules = natScript([
      { chain: "prerouting", ...toHost },
      { chain: "output", ...toHost },
      { chain: "postrouting", nft: 'oifname "uplink" masquerade', iptables: "-o uplink -j MASQUERADE" },
    ]);
    await run([...this.driver.enter(undefined), "sh", "-eu"], { stdin: `echo 1 > /proc/sys/net/ipv4/ip_forward\n${rules}` });
    this.process.start();
    return isIPv6Only(network) ? [IPV4_ONLY] : [];
  }

  async close(): Promise<void> {
    if (this.process.adoptable()) this.process.start(); // an earlier flotillad may have started it
    await this.process.stop(0);
  }
}
