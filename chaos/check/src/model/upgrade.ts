// What a check with `--from` knows about two versions of an application.
import type { KubeObject } from "@flotilla/api";

/** Marks a Deployment whose manifest leaves the number of replicas to an autoscaler. */
export const UNSET_REPLICAS_ANNOTATION = "flotilla.dev/unset-replicas";

/** What is done with a version's manifests. Each runs other hooks. */
export type ReleaseEvent = "install" | "upgrade" | "rollback";

/** The adapted objects of both versions. */
export interface Upgrade {
  /** Where the old version is from, such as "main (51ad695e4271)". */
  origin: string;
  /** The objects of the old version, with the hooks of an installation and of a rollback. */
  oldObjects: readonly KubeObject[];
  /** The objects of the new version, as an upgrade applies them. */
  newObjects: readonly KubeObject[];
  /** Whether objects that a version lacks are deleted. Helm does that, and `kubectl apply` doesn't. */
  prunes: boolean;
  /** Whether the chart may put the release's revision into names, which is always 1 without a cluster. */
  usesRevision: boolean;
  /** Why the upgrade that runs says little about the real one, in sentences. */
  gaps: string[];
}

/** A change that the API server has refused. */
export interface Rejection {
  kind: string;
  name: string;
  message: string;
}

/** What has happened in an upgrade or a rollback. Times are on the monotonic clock. */
export interface ReleaseRecord {
  /** The Jobs and Pods that were created to run to completion, in order. */
  jobs: { name: string; createdMs: number; isHook: boolean }[];
  /** When the first hooks were over, and the other objects began to change. */
  appliedMs: number;
  rejections: Rejection[];
  /** The hook that has ended the release, and what was wrong with it, such as "has failed". */
  failedHook?: { name: string; problem: string };
  /** The hooks other than Jobs and Pods that existed, and were deleted to be created again. */
  recreated: { kind: string; name: string; atMs: number }[];
  /** The objects that were deleted because the version lacks them. */
  pruned: { kind: string; name: string }[];
}
