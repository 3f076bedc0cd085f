import {
  isAlreadyExists,
  isApiError,
  isNotFound,
  type PersistentVolumeClaim,
  PersistentVolumeClaims,
  type Pod,
  Pods,
  type StatefulSet,
  StatefulSets,
} from "@flotilla/api";
import type { Clock } from "@flotilla/base";
import type { ApiClient, EventRecorder, Informer } from "@flotilla/client";
import { ControllerExpectations, slowStart } from "@flotilla/controller";
import { observePods, showsDeletion } from "../shared/pod-expectations.ts";
import { hasForeignController } from "./claims.ts";
import type { Step } from "./plan.ts";

/**
 * Executes the steps of a plan, and records events on the StatefulSet with upstream's text. It
 * keeps expectations for the steps that the cache doesn't show yet, by the StatefulSet's workqueue
 * key.
 */
export class StatefulPodControl {
  private readonly client: ApiClient;
  private readonly recorder: EventRecorder;
  private readonly pods: Informer<Pod>;
  private readonly expectations: ControllerExpectations;

  constructor(
    { client, clock, recorder }: { client: ApiClient; clock: Clock; recorder: EventRecorder },
    pods: Informer<Pod>,
  ) {
    this.client = client;
    this.recorder = recorder;
    this.pods = pods;
    this.expectations = new ControllerExpectations(clock);
    observePods(pods, StatefulSets, this.expectations);
  }

  /**
   * Returns whether the cache shows all earlier steps. If it doesn't, they must not be repeated.
   * Call this before listing the pods.
   */
  isCurrent(key: string): boolean {
    return this.expectations.satisfied(key);
  }

  forget(key: string): void {
    this.expectations.forget(key);
  }

  /**
   * Executes the phases sequentially, and the steps of each in slow-start batches. Returns the
   * first error.
   */
  async execute(key: string, set: StatefulSet, phases: Step[][]): Promise<unknown> {
    for (const steps of phases) {
      const { error } = await slowStart(steps.length, (at) =>
        this.expectAndRun(key, set, steps[at]!),
      );
      if (error) return error;
    }
    return undefined;
  }

  private async expectAndRun(key: string, set: StatefulSet, step: Step): Promise<void> {
    if (step.kind === "create") this.expectations.expectCreations(key, 1);
    if (step.kind === "delete") this.expectations.expectDeletions(key, [step.pod.metadata.uid]);
    try {
      await this.run(set, step);
    } catch (error) {
      if (step.kind === "create") this.expectations.creationObserved(key);
      if (step.kind === "delete") this.expectations.deletionObserved(key, step.pod.metadata.uid);
      throw error;
    }
    if (step.kind === "delete" && showsDeletion(this.pods, step.pod)) {
      this.expectations.deletionObserved(key, step.pod.metadata.uid);
    }
  }

  private async run(set: StatefulSet, step: Step): Promise<void> {
    const { pod } = step;
    const { namespace, uid } = pod.metadata;
    switch (step.kind) {
      case "create":
        return this.withEvent(set, "create", pod, async () => {
          await this.createClaims(set, pod, step.claims, step.terminating);
          await this.client.create(Pods, pod);
        });
      case "claims":
        return this.createClaims(set, pod, step.claims);
      case "delete":
        return this.withEvent(set, "delete", pod, () =>
          this.client.delete(Pods, step.pod.metadata.name, { namespace, preconditions: { uid } }),
        );
      case "update":
        return this.withEvent(set, "update", pod, () => this.client.update(Pods, pod));
      case "claim-owners":
        return this.updateClaimOwners(set, pod, step.claim);
    }
  }

  private async withEvent(
    set: StatefulSet,
    verb: "create" | "delete" | "update",
    pod: Pod,
    act: () => Promise<unknown>,
  ): Promise<void> {
    const reason = `${verb.charAt(0).toUpperCase()}${verb.slice(1)}`;
    const what = `${reason} Pod ${pod.metadata.name} in StatefulSet ${set.metadata.name}`;
    try {
      await act();
      this.recorder.event(set, "Normal", `Successful${reason}`, `${what} successful`);
    } catch (error) {
      // The pod already exists, is gone, or has changed meanwhile. The next reconciliation uses the
      // new state.
      if (verb === "delete" && (isNotFound(error) || isApiError(error, "Conflict"))) return;
      if (!isAlreadyExists(error)) {
        this.recorder.event(
          set,
          "Warning",
          `Failed${reason}`,
          `${what} failed error: ${(error as Error).message}`,
        );
      }
      throw error;
    }
  }

  private async createClaims(
    set: StatefulSet,
    pod: Pod,
    claims: PersistentVolumeClaim[],
    terminating: string[] = [],
  ): Promise<void> {
    const failures = terminating.map((name) => `pvc ${name} is being deleted`);

    for (const claim of claims) {
      const { name } = claim.metadata;
      const of = `Pod ${pod.metadata.name} in StatefulSet ${set.metadata.name}`;
      try {
        await this.client.create(PersistentVolumeClaims, claim);
        this.recorder.event(
          set,
          "Normal",
          "SuccessfulCreate",
          `Create Claim ${name} ${of} success`,
        );
      } catch (error) {
        if (isAlreadyExists(error)) continue;

        const why = (error as Error).message;
        this.recorder.event(
          set,
          "Warning",
          "FailedCreate",
          `Create Claim ${name} for ${of} failed error: ${why}`,
        );
        failures.push(`failed to create PVC ${name}: ${why}`);
      }
    }

    if (failures.length > 0) {
      throw new Error(failures.length === 1 ? failures[0] : `[${failures.join(", ")}]`);
    }
  }

  private async updateClaimOwners(
    set: StatefulSet,
    pod: Pod,
    claim: PersistentVolumeClaim,
  ): Promise<void> {
    if (hasForeignController(set, pod, claim)) {
      const message = `PersistentVolumeClaim ${claim.metadata.name} has a conflicting OwnerReference that acts as a manging controller, the retention policy is ignored for this claim`;
      this.recorder.event(set, "Warning", "ConflictingController", message);
    }
    await this.client.update(PersistentVolumeClaims, claim);
  }
}
