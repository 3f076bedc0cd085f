import { existsSync, readFileSync } from "node:fs";
import { basename, dirname } from "node:path";
import { decodeShape } from "@flotilla/base";
import type { ClusterRecord } from "@flotilla/cluster-spec";
import { replaceFile } from "@flotilla/process";
import {
  requireStateFormat,
  STATE_FORMAT,
  StateFormatError,
} from "@flotilla/process/state-format.ts";
import { DamagedFileError } from "../errors.ts";

/** A host port that forwards to a node port, or to the port of a Service that has none. */
export type Forward = { port: number; nodePort: number } | { port: number; inside: ServicePort };

export interface ServicePort {
  namespace: string;
  name: string;
  port: number;
}

/**
 * An operation that has begun to erase data and hasn't finished. An upgrade is none: its progress
 * is in the spec, because a snapshot must be able to hold a partly upgraded cluster.
 */
export type PendingOperation =
  /** The nodes' files are being replaced. No node may start until they are. */
  | { kind: "restore"; snapshot: string }
  /**
   * A snapshot is being restored while the nodes run. `namespace` is empty for the whole cluster.
   */
  | { kind: "restore-in-place"; snapshot: string; namespace: string }
  /** A restore in place was given up halfway. `flotilla status` warns about it. */
  | { kind: "failed-restore"; snapshot: string; namespace: string }
  /** These nodes are off, and their files are being deleted. */
  | { kind: "remove-nodes"; nodes: string[] };

/** Returns whether the nodes' files are being replaced, so that none of them may start. */
export const isRestoring = ({ pending }: Pick<ClusterState, "pending">): boolean =>
  pending?.kind === "restore";

/** Returns what the user must know about a restore in place that was given up halfway. */
export function listRestoreWarnings({ pending }: Pick<ClusterState, "pending">): string[] {
  if (pending?.kind !== "failed-restore") return [];
  const { snapshot, namespace } = pending;
  const subject = namespace ? `the namespace ${namespace}` : "the cluster";
  return [
    `${subject} is only partly restored; repeat the restore with: flotilla snapshot restore ${snapshot}${namespace && ` -n ${namespace}`}`,
  ];
}

/**
 * Contents of `<state>/cluster.json`: what a new flotillad needs to take over from the previous
 * one.
 */
export interface ClusterState extends ClusterRecord {
  /** The desired state: whether the user last started or stopped the whole cluster. */
  desired: "running" | "stopped";
  /** Nodes that were stopped or killed individually. */
  down: string[];
  /** The nodes in `down` that a fault has powered off, and that start when it is healed. */
  downByFault?: string[];
  /** Hollow nodes that are paused. Real nodes know that themselves. */
  pausedHollow?: string[] | undefined;
  /** Hollow nodes that were removed from the spec, but not yet from the API. */
  leavingHollow?: string[] | undefined;
  /** Host ports that are forwarded to Services. */
  forwards: Forward[];
  /** Whether the Chaos Mesh controller is installed. */
  chaos?: boolean;
  /** Whether kube-proxy may be in an experiment's mode instead of the spec's. */
  mustRestoreProxyMode?: true;
  /**
   * The destructive operation that has begun, but not finished. Only `Cluster.commit` sets it, for
   * an operation that has passed the gate.
   */
  pending?: PendingOperation | undefined;
  /** The revision above which etcd continued after the last restore, unless that was in place. */
  restoredRevision?: number | undefined;
  /** The file of `flotilla up --from`. */
  clonedFrom?: string;
}

const TEXTS = { "*": "string" } as const;

/** The fields that flotillad reads in order to start. People edit them, or restore them in part. */
const STATE = {
  "spec!": {
    "name!": "string",
    "runtime!": "string",
    "apiPort!": "number",
    "network!": { "nodeSubnet!": "string", "podSubnet!": "string", "serviceSubnet!": "string" },
    "flags!": { "*": TEXTS },
    "nodes!": [
      {
        "name!": "string",
        "role!": "string",
        "address!": "string",
        labels: TEXTS,
        taints: ["string"],
        mounts: TEXTS,
        ports: [{}],
        kubeletFlags: TEXTS,
      },
    ],
    hollowPools: [{}],
  },
  "status!": { memberships: TEXTS },
  "desired!": "string",
  "down!": ["string"],
  "forwards!": [{ "port!": "number" }],
  pending: { "kind!": "string" },
} as const;

/**
 * Returns undefined if there is no such file.
 * @throws DamagedFileError, or StateFormatError
 */
export function readState(file: string): ClusterState | undefined {
  if (!existsSync(file)) return undefined;
  const text = readFileSync(file, "utf8");
  try {
    const saved = JSON.parse(text);
    const { format, ...state } = decodeShape<ClusterState & { format?: number }>(saved, {
      "spec!": {},
    });
    const name = basename(dirname(file));
    requireStateFormat(format, {
      subject: `cluster "${name}"`,
      remedy: `delete the cluster with: flotilla down --name ${name}`,
    });
    return decodeShape(state, STATE);
  } catch (error) {
    if (error instanceof StateFormatError) throw error;
    throw new DamagedFileError(file, error as Error);
  }
}

export function writeState(file: string, state: ClusterState): void {
  replaceFile(file, `${JSON.stringify({ format: STATE_FORMAT, ...state }, null, 2)}\n`);
}
