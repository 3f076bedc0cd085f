import type { Call } from "@flotilla/apiserver/embedded";
import type { Simulator } from "@flotilla/etcd/virtual";

export interface InjectedBug {
  /** Changes a request before an API server handles it. */
  readonly request?: (call: Call, simulator: Simulator) => void;
  /** The name that all kubelets use. */
  readonly nodeName?: string;
  /** A seed whose faults expose the bug. The search starts there. */
  readonly seed?: number;
  /** Matches the messages of the checks that find the bug. */
  readonly found: RegExp;
}

const is = ({ info, userAgent }: Call, user: string, verb: string, resource: string) =>
  userAgent.startsWith(user) && info.verb === verb && info.resource === resource;

/** The request succeeds, but nothing is written. */
const forceDryRun = (call: Call) => call.query.set("dryRun", "All");

function rewrite(call: Call, change: (body: any) => void): void {
  const { body } = call;
  call.body = async () => {
    const object = JSON.parse((await body()).toString());
    change(object);
    return Buffer.from(JSON.stringify(object));
  };
}

/** Bugs that are injected in a cluster to prove that the checks find them. */
const BUGS = {
  "an API server that confirms writes it has not made": {
    request: (call) => is(call, "admin", "create", "services") && forceDryRun(call),
    seed: 4,
    found: /then read nothing|which was confirmed at revision .* but is not there/,
  },
  "an API server that answers from an old cache": {
    request: (call) =>
      is(call, "admin", "get", call.info.resource) && call.query.set("resourceVersion", "0"),
    seed: 15,
    found: /and then read/,
  },
  "an API server that begins watches too late": {
    request(call) {
      if (!is(call, "admin", "watch", "pods")) return;
      call.query.set("resourceVersion", String(Number(call.query.get("resourceVersion")) + 30));
    },
    seed: 17,
    found: /w1 watched from .* instead of/,
  },
  "kubelets that all have the same node name": {
    nodeName: "n1",
    seed: 3,
    found: /runs twice/,
  },
  "a controller that deletes pods without waiting for their end": {
    request(call) {
      if (is(call, "kube-controller-manager", "delete", "pods")) {
        rewrite(call, (options) => (options.gracePeriodSeconds = 0));
      }
    },
    seed: 31,
    found: /two pods named .* run at once/,
  },
  "a Job that counts a pod twice": {
    request(call) {
      if (
        !is(call, "kube-controller-manager", "update", "jobs") ||
        call.info.subresource !== "status"
      ) {
        return;
      }
      rewrite(call, ({ status }) => {
        if (status.succeeded) status.succeeded++;
      });
    },
    found: /has counted/,
  },
  "a controller that forgets the endpoints of a Service": {
    request: (call, simulator) =>
      is(call, "kube-controller-manager", "update", "endpointslices") &&
      simulator.chance(0.5) &&
      forceDryRun(call),
    seed: 8,
    found: /service .* leads to/,
  },
} as const satisfies Record<string, InjectedBug>;

export type BugName = keyof typeof BUGS;
export const INJECTED_BUGS: Readonly<Record<BugName, InjectedBug>> = BUGS;
