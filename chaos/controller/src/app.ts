import {
  type CustomResourceDefinition,
  CustomResourceDefinitions,
  isConditionTrue,
  ValidatingAdmissionPolicies,
  ValidatingAdmissionPolicyBindings,
} from "@flotilla/api";
import { sleep } from "@flotilla/base";
import { FAULT_KINDS } from "@flotilla/chaos-experiment";
import { type ClusterAccess, connectCluster } from "@flotilla/chaos-runner";
import type { ApiClient } from "@flotilla/client";
import { Manager } from "@flotilla/controller";
import type { BaseDeps, Component } from "@flotilla/process";
import { buildPolicyBinding, POLICIES } from "./authorization.ts";
import { FaultController } from "./controller.ts";
import { DEFINITIONS } from "./definitions.ts";
import type { ControllerDeps } from "./deps.ts";
import { ScheduleController } from "./schedule/controller.ts";
import { startStatusChecks } from "./status-check/controller.ts";
import { chaosType } from "./types.ts";
import { WorkflowController } from "./workflow/controller.ts";

const POLL_INTERVAL_MS = 500;

/** Runs the controllers for the Chaos Mesh CRDs until stopped. */
export async function createChaosController(
  deps: BaseDeps,
  access: ClusterAccess,
): Promise<Component> {
  return createControllers({ ...deps, ...connectCluster(deps.clock, access, {}) });
}

/** Installs the Chaos Mesh CRDs and runs their controllers. */
function createControllers(deps: Omit<ControllerDeps, "informers" | "events">): Component {
  const { clock, log, api } = deps;
  const abortController = new AbortController();
  const manager = new Manager({ ...deps, client: api });
  const events = manager.eventRecorder({ component: "chaos-controller-manager" });
  const all: ControllerDeps = { ...deps, informers: manager.informers, events };

  const faults = FAULT_KINDS.map((kind) => new FaultController(kind, chaosType(kind.name), all));
  const controllers = [...faults, new ScheduleController(all), new WorkflowController(all)];
  manager.add("chaos", (signal) => [
    ...controllers.map((controller) => controller.start(signal)),
    startStatusChecks(all, signal),
  ]);

  const run = async () => {
    const applied = new Set<CustomResourceDefinition>();
    // The API server may just be starting, or be the target of a fault.
    while (!abortController.signal.aborted) {
      try {
        await define(api, applied);
        break;
      } catch (error) {
        log.warn("failed to create the Chaos Mesh CRDs, will retry", { error });
        await sleep(clock, POLL_INTERVAL_MS, abortController.signal);
      }
    }

    if (abortController.signal.aborted) return;
    log.info("serving chaos objects", { kinds: DEFINITIONS.map(({ spec }) => spec.names.kind) });
    await manager.run(abortController.signal);
  };

  const running = run();
  return {
    async stop() {
      abortController.abort();
      await running;
      await Promise.all(faults.map((controller) => controller.stop()));
    },
  };
}

/**
 * Creates or updates the CRDs.
 * @param applied those applied by earlier attempts. They are large, and a busy API server would
 *   never catch up if all were resent
 * @throws Error if they are not established yet
 */
async function define(api: ApiClient, applied: Set<CustomResourceDefinition>): Promise<void> {
  const options = { fieldManager: "flotilla-chaos", force: true };

  // The policies come first, so that no object is ever admitted without them.
  for (const policy of POLICIES) {
    const name = policy.metadata.name!;
    await api.patch(ValidatingAdmissionPolicies, name, { type: "apply", body: policy }, options);
    await api.patch(
      ValidatingAdmissionPolicyBindings,
      name,
      { type: "apply", body: buildPolicyBinding(name) },
      options,
    );
  }

  // `flotilla chaos install` treats the last CRD, WorkflowNode, as the signal that all others
  // exist.
  for (const definition of DEFINITIONS.filter((each) => !applied.has(each))) {
    await api.patch(
      CustomResourceDefinitions,
      definition.metadata.name!,
      { type: "apply", body: definition },
      options,
    );
    applied.add(definition);
  }

  for (const { metadata } of DEFINITIONS) {
    const { status } = await api.get(CustomResourceDefinitions, metadata.name!);
    if (!isConditionTrue(status?.conditions, "Established")) {
      throw new Error("the API server does not serve them yet");
    }
  }
}
