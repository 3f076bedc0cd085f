// `flotilla check --dry-run` deploys the adapted manifests with the pause image in every container.
// So the real API server validates them, the scheduler places their pods, and the kubelets mount
// their volumes and resolve their variables, although no image is pulled.
import type { Container, KubeObject } from "@flotilla/api";
import { errorMessage, waitFor } from "@flotilla/base";
import { nameList } from "@flotilla/chaos-experiment";
import { ClusterView, type Fact, formatCount, isReady, unreadyPod } from "@flotilla/chaos-runner";
import { PAUSE_IMAGE } from "@flotilla/cri/pause.ts";
import { findTemplate, listAllContainers } from "./adapt/draft.ts";
import type { CheckDeps, CheckInput } from "./check.ts";
import { Copies, type Copy, NotReadyError } from "./copies/copies.ts";
import { explainCopy } from "./copies/explain.ts";
import { describeRequest, describeWorkloads, findBackends } from "./model/application.ts";
import { SCENARIO_TYPES } from "./model/scenario.ts";
import { findEntryPoints, resolveRequest } from "./plan/entry-points.ts";
import { describeOwnLoad } from "./plan/own-load.ts";
import { listScenarios, selectScenarios } from "./plan/scenarios.ts";

/** How long the pods of Jobs may take to start after those of the workloads. */
const JOB_WAIT = { timeoutMs: 30_000, intervalMs: 250 };
const NOBODY = 65534;
/** The kinds that would send the API server's requests to a container that does nothing. */
const CALLED_KINDS = /WebhookConfiguration$|^APIService$/;

function toIdleContainer(container: Container): Container {
  const { name, env, envFrom, ports, resources, securityContext, volumeMounts } = container;
  const kept = { name, env, envFrom, ports, resources, securityContext, volumeMounts };
  return { ...kept, image: PAUSE_IMAGE, imagePullPolicy: "IfNotPresent" };
}

/** Returns objects whose pods need the same from the cluster, and run nothing. */
export function toIdleObjects(objects: readonly KubeObject[]): KubeObject[] {
  const idle = structuredClone(objects).filter(({ kind = "" }) => !CALLED_KINDS.test(kind));
  for (const { owner, spec } of idle.map(findTemplate).filter((each) => each !== undefined)) {
    // Neither a hook nor an init container would ever complete.
    if (owner.kind === "Job" || owner.kind === "Pod") delete owner.metadata.annotations;
    spec.containers = listAllContainers(spec).map(toIdleContainer);
    delete spec.initContainers;
    // The real images may have a user, which `runAsNonRoot` accepts. The pause image has none.
    spec.securityContext = { runAsUser: NOBODY, ...spec.securityContext };
  }
  return idle;
}

function describePlan(
  { workloads }: Copy,
  { objects, supporting, config, upgrade, scenarios: wanted }: CheckInput,
): Fact[] {
  const entryPoints = config.load ? [] : findEntryPoints(objects, workloads).found;
  const found = entryPoints.flatMap((each) => each.slice(0, 1));
  const given = config.requests.map((each) => resolveRequest(each, found, objects, workloads));
  const requests = given.length > 0 ? given : found;

  const reached = requests
    .flatMap(({ backend }) => findBackends(workloads, backend))
    .map(({ id }) => id);
  const all = listScenarios(
    workloads,
    { requests, reached, calls: [], consumers: [], stores: [] },
    { hasOldVersion: !!upgrade },
  );
  const known = wanted.filter((word) =>
    all.some(({ name, type }) => word === name || word === type),
  );
  // Which scenarios a workload gets only shows once it runs.
  const misnamed = wanted.find(
    (word) =>
      !known.includes(word) &&
      word !== "primary" &&
      !SCENARIO_TYPES.some(
        (type) => word === type || workloads.some(({ id }) => word === `${type}-${id}`),
      ),
  );
  // The workloads of an operator don't exist without it.
  if (misnamed && supporting.length === 0) {
    const ids = workloads.map(({ id }) => id).join(", ");
    throw new Error(`--scenario ${misnamed} names none of the workloads, which are ${ids}`);
  }
  const names =
    wanted.length > known.length ? wanted : selectScenarios(all, known).map(({ name }) => name);
  return [
    ["Workloads", describeWorkloads(workloads)],
    [
      "Requests",
      (config.load ? describeOwnLoad(config.load) : requests.map(describeRequest).join(", ")) ||
        "none, because no Service serves HTTP or gRPC",
    ],
    [
      "Scenarios",
      `${names.join(", ")}${wanted.length > 0 ? "" : ", and those of the workloads that the requests turn out to call"}`,
    ],
  ];
}

/**
 * Deploys the application without its images.
 * @returns the plan, as far as it is known without running the application, and the number of pods
 * @throws Error if an object is rejected, or a pod doesn't start
 */
export async function runDry(
  input: CheckInput,
  deps: CheckDeps,
): Promise<{ plan: Fact[]; summary: string }> {
  const { controlSocket, timeoutMs } = input;
  const { clock, signal } = deps;
  const finished = new AbortController();
  const view = new ClusterView(deps);
  const copies = new Copies("check", {
    ...deps,
    discoverKinds: deps.requests.discoverKinds,
    listPods: () => view.pods.lister.list(),
    note() {},
  });

  try {
    await view.start(finished.signal);
    await deps.control.ensurePauseImage();
    const options = { isExtra: false, timeoutMs };
    if (input.supporting.length > 0) await copies.deploy(toIdleObjects(input.supporting), options);
    const copy = await copies.deploy(toIdleObjects(input.objects), options);

    const listUnready = () => copies.listPods(copy.placement).filter((pod) => !isReady(pod));
    if (!(await waitFor(clock, { ...JOB_WAIT, signal }, () => listUnready().length === 0))) {
      throw new NotReadyError(
        `these are not ready: ${nameList(listUnready().map(unreadyPod))}`,
        copy.placement,
      );
    }

    const pods = formatCount(copies.listPods(copy.placement).length, "pod");
    return {
      plan: describePlan(copy, input),
      summary: `${pods}${input.upgrade ? " of the new version" : ""} started, without the application's images. Nothing was checked.`,
    };
  } catch (error) {
    if (!(error instanceof NotReadyError)) throw error;
    const why = await explainCopy(error.placement, { ...deps, controlSocket });
    throw new Error(`the pods don't start: ${errorMessage(error)}\n${why}`.trimEnd(), {
      cause: error,
    });
  } finally {
    finished.abort();
  }
}
