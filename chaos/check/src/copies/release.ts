// Takes a copy from one version to another, as `helm upgrade --wait` or `kubectl apply` does:
//
//   | hooks | apply every object, prune | wait for the workloads | hooks |
//
// Like those tools, it goes on with the other objects if the API rejects one, and fails afterward.
import { type Deployment, ignoreNotFound, isApiError, type KubeObject } from "@flotilla/api";
import { errorMessage, sleep } from "@flotilla/base";
import { isWorkloadKind } from "@flotilla/chaos-experiment";
import {
  BlockedError,
  findRolloutProblem,
  type OperationDeps,
  waitForRollout,
  waitUntilDone,
} from "@flotilla/chaos-runner";
import { threeWayPatch } from "@flotilla/kubectl/apply/three-way.ts";
import type { Placement } from "../model/application.ts";
import {
  type ReleaseEvent,
  type ReleaseRecord,
  UNSET_REPLICAS_ANNOTATION,
} from "../model/upgrade.ts";
import { type Copies, comesLast } from "./copies.ts";
import { compareHooks, getWeight, isRunnable, listHookNames, listPhases } from "./hooks.ts";
import { describeObject, findSchema, isSameObject, relocate } from "./relocate.ts";

/** The old version is running, so a hook that has failed this often isn't waiting for it. */
const MAX_FAILED_PODS = 3;
/** A change that replaces no pod, such as that of a Service, still takes a while to show. */
const MIN_OBSERVATION_MS = 4000;

export interface ReleaseInput {
  event: ReleaseEvent;
  /** The objects of the version that is running. */
  from: readonly KubeObject[];
  to: readonly KubeObject[];
  prunes: boolean;
  /** Whether Jobs may have other names than here, so that one which changes is another Job. */
  usesRevision: boolean;
  hookTimeoutMs: number;
}

/** The objects of each step, in order. */
export interface ReleasePlan {
  before: KubeObject[];
  /** The waves of Argo CD, each of which must be healthy before the next. Helm has one. */
  waves: KubeObject[][];
  prune: KubeObject[];
  after: KubeObject[];
}

const isHook = (object: KubeObject): boolean => listHookNames(object).length > 0;

/** Plans a release. Hooks aren't part of one, so they are never pruned. Pure. */
export function planRelease({
  event,
  from,
  to,
  prunes,
}: Pick<ReleaseInput, "event" | "from" | "to" | "prunes">): ReleasePlan {
  const listHooks = (phase: "pre" | "sync" | "post") =>
    to.filter((object) => listPhases(object, event).includes(phase)).sort(compareHooks);
  const isPruned = (object: KubeObject) =>
    !isHook(object) &&
    object.metadata.annotations?.["helm.sh/resource-policy"] !== "keep" &&
    !to.some((other) => isSameObject(object, other));

  const ordinary = [...to.filter((object) => !isHook(object)), ...listHooks("sync")];
  const sorted = ordinary.sort(
    (a, b) => getWeight(a) - getWeight(b) || Number(comesLast(a)) - Number(comesLast(b)),
  );
  return {
    before: listHooks("pre"),
    waves: [...Map.groupBy(sorted, getWeight).values()],
    prune: prunes ? from.filter(isPruned) : [],
    after: listHooks("post"),
  };
}

/** One upgrade or rollback of a copy. */
export class Release {
  readonly record: ReleaseRecord = {
    jobs: [],
    appliedMs: Infinity,
    rejections: [],
    recreated: [],
    pruned: [],
  };
  private readonly input: ReleaseInput;
  private readonly placement: Placement;
  private readonly copies: Copies;

  constructor(input: ReleaseInput, placement: Placement, copies: Copies) {
    this.input = {
      ...input,
      from: relocate(input.from, placement),
      to: relocate(input.to, placement),
    };
    this.placement = placement;
    this.copies = copies;
  }

  /** @throws BlockedError if a hook fails, an object is rejected, or a workload isn't ready */
  async run(deps: OperationDeps): Promise<void> {
    const { record } = this;
    const plan = planRelease(this.input);
    await this.runHooks(plan.before, deps);

    record.appliedMs = deps.clock.monotonic();
    for (const wave of plan.waves) {
      for (const object of wave) await this.applyOrReject(object, deps);
      // The objects that were accepted roll out anyway, and their pods may have flaws of their own.
      if (record.rejections.length > 0) await this.waitForWorkloads(wave, deps);
      this.requireNoRejection();
      if (wave === plan.waves.at(-1)) await this.prune(plan.prune, deps);
      for (const hook of wave.filter(isHook)) await this.waitForHook(hook);
      await this.waitForWorkloads(wave, deps);
    }
    await this.runHooks(plan.after, deps);
    await sleep(
      deps.clock,
      Math.max(0, record.appliedMs + MIN_OBSERVATION_MS - deps.clock.monotonic()),
      deps.signal,
    );
  }

  private async runHooks(hooks: readonly KubeObject[], deps: OperationDeps): Promise<void> {
    for (const hook of hooks) {
      await this.applyOrReject(hook, deps);
      this.requireNoRejection();
      await this.waitForHook(hook);
    }
  }

  private async waitForHook(hook: KubeObject): Promise<void> {
    if (!isRunnable(hook)) return;
    const { copies, placement, input } = this;
    const problem = await copies.waitForHook(hook, placement, input.hookTimeoutMs, MAX_FAILED_PODS);
    if (!problem) return;
    this.record.failedHook = { name: hook.metadata.name ?? "", problem };
    throw new BlockedError(`the hook ${describeObject(hook)} ${problem}`);
  }

  private async prune(objects: readonly KubeObject[], deps: OperationDeps): Promise<void> {
    for (const object of objects) {
      await this.delete(object, deps);
      this.record.pruned.push({ kind: object.kind ?? "", name: object.metadata.name ?? "" });
    }
  }

  private requireNoRejection(): void {
    const [rejection] = this.record.rejections;
    if (rejection) throw new BlockedError(rejection.message);
  }

  private async applyOrReject(object: KubeObject, deps: OperationDeps): Promise<void> {
    try {
      await this.apply(object, deps);
    } catch (error) {
      const reasons = ["Invalid", "Forbidden", "BadRequest"] as const;
      if (!reasons.some((reason) => isApiError(error, reason))) throw error;
      const { kind = "", metadata } = object;
      this.record.rejections.push({
        kind,
        name: metadata.name ?? "",
        message: errorMessage(error),
      });
    }
  }

  /** Creates an object, or changes it with a three-way patch. A hook is replaced instead. */
  private async apply(object: KubeObject, deps: OperationDeps): Promise<void> {
    const { api, clock } = deps;
    const { name = "", namespace } = object.metadata;
    const type = await this.copies.findType(object);
    const read = () => api.get(type, name, { namespace }).catch(ignoreNotFound);

    const isReplaced = isHook(object)
      ? object.kind !== "CustomResourceDefinition"
      : object.kind === "Job" && this.input.usesRevision;
    if (isReplaced) {
      if (!isRunnable(object) && (await read())) {
        this.record.recreated.push({ kind: object.kind ?? "", name, atMs: clock.monotonic() });
      }
      await this.delete(object, deps);
      await waitUntilDone(deps, async () => (await read()) && `the old ${name} isn't deleted`);
    }

    const live = await read();
    if (!live) {
      const createdMs = clock.monotonic();
      await this.copies.create(type, object, this.placement);
      if (isRunnable(object)) this.record.jobs.push({ name, createdMs, isHook: isHook(object) });
      return;
    }

    const last = this.input.from.find((other) => isSameObject(object, other)) ?? object;
    const schema = findSchema(object);
    const body = threeWayPatch(schema, toFields(last), toFields(object), { ...live });
    if (Object.keys(body).length === 0) return;
    await api.patch(type, name, { type: schema ? "strategic" : "merge", body }, { namespace });
  }

  private async delete(object: KubeObject, { api }: OperationDeps): Promise<void> {
    const { name = "", namespace } = object.metadata;
    const type = await this.copies.findType(object);
    await api
      .delete(type, name, { namespace, propagationPolicy: "Background" })
      .catch(ignoreNotFound);
  }

  private async waitForWorkloads(applied: readonly KubeObject[], deps: OperationDeps) {
    for (const object of applied) {
      const { kind = "", metadata } = object;
      if (!isWorkloadKind(kind) || findRolloutProblem(object as Deployment)) continue;
      const { name = "", namespace = "" } = metadata;
      if (this.record.rejections.some((each) => each.kind === kind && each.name === name)) continue;
      await waitForRollout({ kind, namespace, name }, deps);
    }

    // The pods of a pruned workload can fail requests until they are gone.
    await waitUntilDone(deps, async () => {
      const pod = this.copies
        .listPods(this.placement)
        .find((each) => each.metadata.deletionTimestamp);
      return pod && `${pod.metadata.name} is still terminating`;
    });
  }
}

/**
 * Returns the fields that a manifest sets. It leaves out what an export from a cluster has from
 * there, and the replicas that the adaptation has added.
 */
function toFields({ metadata, ...fields }: KubeObject & { spec?: object; status?: unknown }) {
  const { name, namespace, labels, annotations } = metadata;
  const { status, ...written } = fields;
  if (annotations?.[UNSET_REPLICAS_ANNOTATION]) {
    const { replicas, ...spec } = written.spec as Deployment["spec"];
    written.spec = spec;
  }
  return {
    ...written,
    metadata: {
      name,
      ...(namespace && { namespace }),
      ...(labels && { labels }),
      ...(annotations && { annotations }),
    },
  };
}
