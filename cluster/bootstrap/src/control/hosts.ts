import { isPodReady, type Node, Nodes, Pods } from "@flotilla/api";
import type { ApiClient, ClientConfig } from "@flotilla/client";
import { UsageError } from "@flotilla/control/errors.ts";
import { type Program, startHere, startInPod } from "./remote-process.ts";

/** The pods that have the network and the processes of their host. */
const HELPERS = { namespace: "kube-system", labelSelector: "k8s-app=pod-network" };

/** Reaches all hosts of the cluster. Nothing has to run on the others, and no port has to be open, beyond what every node has. */
export class Hosts {
  private readonly api: ApiClient;
  private readonly access: ClientConfig;
  /** The name of this host. */
  readonly self: string;

  constructor(api: ApiClient, access: ClientConfig, self: string) {
    this.api = api;
    this.access = access;
    this.self = self;
  }

  async nodes(): Promise<Node[]> {
    return (await this.api.list(Nodes)).items;
  }

  /** Starts a program on a host, as root. @throws UsageError if the host can't be reached */
  async start(host: string, command: readonly string[]): Promise<Program> {
    if (host === this.self) return startHere(command);
    const { items } = await this.api.list(Pods, { ...HELPERS, fieldSelector: `spec.nodeName=${host}` });
    const pod = items.find(isPodReady);
    if (!pod) throw new UsageError(`${host} can't be reached: no pod of the DaemonSet pod-network is ready there`);
    return startInPod(this.access, pod.metadata.name, command);
  }

  /** Runs a program on a host until it ends, and resolves to what it has printed. @throws Error with what it complained about */
  async run(host: string, command: readonly string[]): Promise<string> {
    const program = await this.start(host, command);
    program.end();
    const problem = await program.ended;
    if (problem !== undefined) throw new Error(`${host}: ${problem}`);
    return program.output();
  }
}

/** Lets a command see the files of its host, also if it runs in a container there. */
export const seenByHost = (command: readonly string[]): string[] => ["nsenter", "--target=1", "--mount", "--", ...command];

/** The address of a node by which other hosts reach it. */
export const addressOf = ({ status }: Node): string => status?.addresses?.find(({ type }) => type === "InternalIP")?.address ?? "";

/** Whether a router with NAT hides the host. It then has the first address of its pod range (`flotilla join --behind-nat`). */
export const isBehindNat = (node: Node): boolean => node.spec?.podCIDRs?.some((range) => range.startsWith(`${addressOf(node)}/`)) === true;
