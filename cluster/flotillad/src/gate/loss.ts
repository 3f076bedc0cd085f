import type { PendingOperation } from "../config/index.ts";

/** Data of the user that an operation erases. */
export type Loss =
  /** All objects, all claims and the files of all nodes. */
  | { kind: "cluster" }
  /** The objects and volumes of one namespace. */
  | { kind: "namespace"; namespace: string }
  /** A node's files. `claims` names those that have their data there, as "namespace/name". */
  | { kind: "node"; node: string; claims?: readonly string[] }
  /** The emptyDir volumes of the pods that a drain evicts. */
  | { kind: "empty-dirs"; node: string }
  /** etcd's data in the format of the current release, which the next one converts for good. */
  | { kind: "etcd-data" };

/** Returns whether somebody who has accepted `accepted` has also accepted `loss`. */
export function includesLoss(accepted: Loss, loss: Loss): boolean {
  switch (accepted.kind) {
    case "cluster":
      return true;
    case "namespace":
      return loss.kind === "namespace" && loss.namespace === accepted.namespace;
    case "node":
      return (loss.kind === "node" || loss.kind === "empty-dirs") && loss.node === accepted.node;
    case "empty-dirs":
      return loss.kind === "empty-dirs" && loss.node === accepted.node;
    case "etcd-data":
      return loss.kind === "etcd-data";
  }
}

/** Returns a noun phrase for messages, such as "the files of worker3". Pure. */
export function describeLoss(loss: Loss): string {
  switch (loss.kind) {
    case "cluster":
      return "the current objects, claims and files of all nodes";
    case "namespace":
      return `the current objects and volumes of the namespace ${loss.namespace}`;
    case "node": {
      const { node, claims = [] } = loss;
      if (claims.length === 0) return `the files of ${node}`;
      const noun = claims.length === 1 ? "claim" : "claims";
      return `the files of ${node} with the ${noun} ${claims.join(", ")}`;
    }
    case "empty-dirs":
      return `the emptyDir volumes on ${loss.node}`;
    case "etcd-data":
      return "etcd's data in the format of the current release";
  }
}

/** Describes several losses in one phrase. Pure. */
export const describeLosses = (losses: readonly Loss[]): string =>
  losses.map(describeLoss).join(" and ");

/** Returns the loss of one namespace or, if `namespace` is empty, of the whole cluster. Pure. */
export function getScopeLoss(namespace: string): Loss {
  return namespace ? { kind: "namespace", namespace } : { kind: "cluster" };
}

/** Returns what a pending operation erases. Pure. */
export function listPendingLosses(pending: PendingOperation): Loss[] {
  switch (pending.kind) {
    case "restore":
      return [{ kind: "cluster" }];
    case "restore-in-place":
      return [getScopeLoss(pending.namespace)];
    case "remove-nodes":
      return pending.nodes.map((node) => ({ kind: "node", node }));
    case "failed-restore":
      return [];
  }
}
