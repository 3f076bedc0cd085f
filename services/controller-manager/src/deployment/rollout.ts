import {
  type Deployment,
  type ReplicaSet,
  resolveFenceposts,
  type Stored,
  semanticEqual,
} from "@flotilla/api";
import { sameTemplate } from "@flotilla/controller";
import { DESIRED_REPLICAS, MAX_REPLICAS, numberAnnotation } from "./annotations.ts";

export type Write =
  | { kind: "create"; set: ReplicaSet }
  | { kind: "update"; set: ReplicaSet; scaled?: { from: number; to: number } }
  | { kind: "delete"; set: ReplicaSet };

export const getReplicas = (o: ReplicaSet | Deployment): number => o.spec?.replicas ?? 1;
export const getAvailableReplicas = (set: ReplicaSet): number => set.status?.availableReplicas ?? 0;
export const sum = <T>(items: T[], of: (item: T) => number): number =>
  items.reduce((n, item) => n + of(item), 0);
export const byCreation = (a: ReplicaSet, b: ReplicaSet): number =>
  (a.metadata.creationTimestamp ?? "").localeCompare(b.metadata.creationTimestamp ?? "") ||
  (a.metadata.name ?? "").localeCompare(b.metadata.name ?? "");

/**
 * A Deployment and its ReplicaSets while one reconciliation is planned. Changes are made to copies
 * and collected as writes. Invariants: cached objects are never changed; each ReplicaSet has at
 * most one write.
 */
export class Rollout {
  readonly deployment: Stored<Deployment>;
  readonly nowMs: number;
  newSet: ReplicaSet | undefined;
  oldSets: ReplicaSet[];
  private readonly pending = new Map<ReplicaSet["metadata"]["name"], Write>();

  constructor(deployment: Stored<Deployment>, sets: ReplicaSet[], nowMs: number) {
    this.deployment = deployment;
    this.nowMs = nowMs;
    const ordered = [...sets].sort(byCreation);
    this.newSet = ordered.find((set) => runsTemplate(set, deployment));
    this.oldSets = ordered.filter((set) => set !== this.newSet);
  }

  get desired(): number {
    return getReplicas(this.deployment);
  }

  get allSets(): ReplicaSet[] {
    return this.newSet ? [...this.oldSets, this.newSet] : this.oldSets;
  }

  get isRolling(): boolean {
    return (this.deployment.spec?.strategy?.type ?? "RollingUpdate") === "RollingUpdate";
  }

  private get fenceposts(): { surge: number; unavailable: number } {
    if (!this.isRolling) return { surge: 0, unavailable: 0 };
    const rolling = this.deployment.spec?.strategy?.rollingUpdate;
    const { maxSurge = "25%", maxUnavailable = "25%" } = rolling ?? {};
    return resolveFenceposts(maxSurge as string, maxUnavailable as string, this.desired);
  }

  get maxSurge(): number {
    return this.fenceposts.surge;
  }

  /**
   * Returns the number of pods that may be unavailable. It never exceeds the desired number of
   * replicas.
   */
  get maxUnavailable(): number {
    return this.desired === 0 ? 0 : Math.min(this.fenceposts.unavailable, this.desired);
  }

  get writes(): Write[] {
    return [...this.pending.values()];
  }

  create(set: ReplicaSet): void {
    this.newSet = set;
    this.pending.set(set.metadata.name, { kind: "create", set });
  }

  /**
   * Sets the size of a ReplicaSet, and the annotations that record the Deployment's size.
   * @returns whether the ReplicaSet's size has changed
   */
  scale(set: ReplicaSet, replicas: number): boolean {
    const from = getReplicas(set);
    const sizes = this.sizeAnnotations();
    const annotated = Object.entries(sizes).every(
      ([name, value]) => set.metadata.annotations?.[name] === value,
    );
    if (from === replicas && annotated) return false;
    const metadata = { ...set.metadata, annotations: { ...set.metadata.annotations, ...sizes } };
    this.replace(
      { ...set, metadata, spec: { ...set.spec, replicas } },
      from === replicas ? undefined : { from, to: replicas },
    );
    return from !== replicas;
  }

  /** Replaces the working copy of a ReplicaSet and adds a write for it. */
  replace(set: ReplicaSet, scaled?: { from: number; to: number }): void {
    const name = set.metadata.name;
    if (this.newSet?.metadata.name === name) {
      this.newSet = set;
    } else {
      this.oldSets = this.oldSets.map((s) => (s.metadata.name === name ? set : s));
    }
    const before = this.pending.get(name);
    if (before?.kind === "create") {
      this.pending.set(name, { kind: "create", set });
    } else {
      this.pending.set(name, {
        kind: "update",
        set,
        scaled: scaled ?? (before?.kind === "update" ? before.scaled : undefined),
      });
    }
  }

  delete(set: ReplicaSet): void {
    this.oldSets = this.oldSets.filter((s) => s !== set);
    this.pending.set(set.metadata.name, { kind: "delete", set });
  }

  sizeAnnotations(): Record<string, string> {
    return {
      [DESIRED_REPLICAS]: String(this.desired),
      [MAX_REPLICAS]: String(this.desired + this.maxSurge),
    };
  }

  /**
   * Returns whether the Deployment's spec.replicas has changed since its ReplicaSets were last
   * scaled.
   */
  isScaling(): boolean {
    return this.allSets
      .filter((set) => getReplicas(set) > 0)
      .some((set) => {
        const annotated = numberAnnotation(set, DESIRED_REPLICAS);
        return annotated !== undefined && annotated !== this.desired;
      });
  }
}

/**
 * Returns whether the ReplicaSet has the Deployment's template. The label pod-template-hash, which
 * this controller adds, is ignored.
 */
function runsTemplate(set: ReplicaSet, deployment: Deployment): boolean {
  const has = withoutHash(set);
  const expected = withoutHash(deployment);
  // An equivalent spelling of a quantity triggers no rollout, just as it doesn't increment the
  // generation.
  return sameTemplate(has, expected) || semanticEqual("core/v1.PodTemplateSpec", has, expected);
}

/**
 * Returns the pod template without the label pod-template-hash. A Deployment's template has the
 * label, too, if it was copied from a pod or a ReplicaSet.
 */
function withoutHash({ spec }: ReplicaSet | Deployment) {
  const { "pod-template-hash": _, ...labels } = spec?.template?.metadata?.labels ?? {};
  return { ...spec?.template, metadata: { ...spec?.template?.metadata, labels } };
}
