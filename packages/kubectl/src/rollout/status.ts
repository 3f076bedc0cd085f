/** A rollout's progress, with kubectl's messages. */
import type { DaemonSet, Deployment, KubeObject, StatefulSet } from "@flotilla/api";
import { CommandError } from "../errors.ts";
import { REVISION } from "../objects/replica-sets.ts";

export interface RolloutStatus {
  readonly text: string;
  readonly done: boolean;
}

const waiting = (text: string): RolloutStatus => ({ text, done: false });
const done = (text: string): RolloutStatus => ({ text, done: true });

/**
 * Returns the progress of the rollout of a Deployment, DaemonSet or StatefulSet.
 * @throws CommandError if the rollout has failed
 */
export function rolloutStatus(object: KubeObject, revision: number): RolloutStatus {
  if (object.kind === "Deployment") return ofDeployment(object as Deployment, revision);
  return object.kind === "DaemonSet"
    ? ofDaemonSet(object as DaemonSet)
    : ofStatefulSet(object as StatefulSet);
}

function ofDeployment({ metadata, spec, status }: Deployment, revision: number): RolloutStatus {
  const running = Number(metadata.annotations?.[REVISION] ?? 0);
  if (revision > 0 && revision !== running) {
    throw new CommandError(
      `desired revision (${revision}) is different from the running revision (${running})`,
    );
  }
  if ((metadata.generation ?? 0) > (status?.observedGeneration ?? 0)) {
    return waiting("Waiting for deployment spec update to be observed...\n");
  }
  const name = JSON.stringify(metadata.name);
  if (
    status?.conditions?.some(
      ({ type, reason }) => type === "Progressing" && reason === "ProgressDeadlineExceeded",
    )
  ) {
    throw new CommandError(`deployment ${name} exceeded its progress deadline`);
  }

  const {
    updatedReplicas: updated = 0,
    replicas = 0,
    availableReplicas: available = 0,
  } = status ?? {};
  const finish = `Waiting for deployment ${name} rollout to finish`;
  if (spec.replicas !== undefined && updated < spec.replicas) {
    return waiting(
      `${finish}: ${updated} out of ${spec.replicas} new replicas have been updated...\n`,
    );
  }
  if (replicas > updated) {
    return waiting(`${finish}: ${replicas - updated} old replicas are pending termination...\n`);
  }
  if (available < updated) {
    return waiting(`${finish}: ${available} of ${updated} updated replicas are available...\n`);
  }
  return done(`deployment ${name} successfully rolled out\n`);
}

function checkStrategy(type: string | undefined): void {
  if (type !== "RollingUpdate") {
    throw new CommandError("rollout status is only available for RollingUpdate strategy type");
  }
}

function ofDaemonSet({ metadata, spec, status }: DaemonSet): RolloutStatus {
  checkStrategy(spec?.updateStrategy?.type);
  if ((metadata.generation ?? 0) > (status?.observedGeneration ?? 0)) {
    return waiting("Waiting for daemon set spec update to be observed...\n");
  }
  const {
    updatedNumberScheduled: updated = 0,
    desiredNumberScheduled: desired = 0,
    numberAvailable: available = 0,
  } = status ?? {};
  const name = JSON.stringify(metadata.name);
  const finish = `Waiting for daemon set ${name} rollout to finish`;
  if (updated < desired) {
    return waiting(`${finish}: ${updated} out of ${desired} new pods have been updated...\n`);
  }
  if (available < desired) {
    return waiting(`${finish}: ${available} of ${desired} updated pods are available...\n`);
  }
  return done(`daemon set ${name} successfully rolled out\n`);
}

function ofStatefulSet({ metadata, spec, status }: StatefulSet): RolloutStatus {
  checkStrategy(spec?.updateStrategy?.type);
  const observed = status?.observedGeneration ?? 0;
  if (observed === 0 || (metadata.generation ?? 0) > observed) {
    return waiting("Waiting for statefulset spec update to be observed...\n");
  }

  const {
    readyReplicas: ready = 0,
    updatedReplicas: updated = 0,
    currentReplicas: current = 0,
  } = status ?? {};
  const expected = spec.replicas ?? 1; // the API's default
  if (ready < expected) return waiting(`Waiting for ${expected - ready} pods to be ready...\n`);

  const rolling = spec?.updateStrategy?.rollingUpdate;
  if (rolling) {
    const { partition } = rolling;
    if (partition !== undefined && updated < expected - partition) {
      return waiting(
        `Waiting for partitioned roll out to finish: ${updated} out of ${expected - partition} new pods have been updated...\n`,
      );
    }
    return done(`partitioned roll out complete: ${updated} new pods have been updated...\n`);
  }
  if (status?.updateRevision !== status?.currentRevision) {
    return waiting(
      `waiting for statefulset rolling update to complete ${updated} pods at revision ${status?.updateRevision}...\n`,
    );
  }
  return done(
    `statefulset rolling update complete ${current} pods at revision ${status?.currentRevision}...\n`,
  );
}
