import type { ApiClient, ClientConfig } from "@flotilla/client";
import { Manager } from "@flotilla/controller";
import type { BaseDeps } from "@flotilla/process";
import type { FederationConfig } from "./context.ts";
import { CONTROLLERS } from "./controllers.ts";
import type { ApiAccess } from "./members/access.ts";
import { Kinds } from "./members/kinds.ts";
import { Members } from "./members/members.ts";
import { Templates } from "./templates.ts";

export interface FederationDeps extends BaseDeps {
  client: ApiClient;
  /** Discovers the kinds that the federation's API server serves. */
  kinds: ApiAccess["kinds"];
  /** Connects to a member's API server. */
  connect(config: ClientConfig): ApiAccess;
}

/** Creates the manager that runs the federation's controllers. */
export function createFederation(deps: FederationDeps, config: FederationConfig): Manager {
  const members = new Members(deps);
  const manager = new Manager(deps, { onStoppedLeading: () => members.close() });
  const { informers } = manager;
  const templates = new Templates(new Kinds(deps.clock, deps), informers);
  const recorder = manager.eventRecorder({ component: "federation" });
  const context = { ...deps, informers, members, templates, config, recorder };
  for (const { name, start } of CONTROLLERS) manager.addReconciler(name, () => start(context));
  return manager;
}
