import type { ApiClient, ClientConfig } from "@flotilla/client";
import { Manager } from "@flotilla/controller";
import type { BasePorts } from "@flotilla/process";
import type { FederationConfig } from "./context.ts";
import { CONTROLLERS } from "./controllers.ts";
import type { ApiAccess } from "./members/access.ts";
import { Kinds } from "./members/kinds.ts";
import { Members } from "./members/members.ts";
import { Templates } from "./templates.ts";

export interface FederationPorts extends BasePorts {
  client: ApiClient;
  /** Returns the kinds that the API of the federation has. */
  kinds: ApiAccess["kinds"];
  /** Connects with the API server of a member. */
  connect(config: ClientConfig): ApiAccess;
}

/** Creates the program that holds several clusters together. */
export function createFederation(ports: FederationPorts, config: FederationConfig): Manager {
  const members = new Members(ports);
  const manager = new Manager(ports, { onStoppedLeading: () => members.close() });
  const { informers } = manager;
  const templates = new Templates(new Kinds(ports.clock, ports), informers);
  const recorder = manager.eventRecorder({ component: "federation" });
  const context = { ...ports, informers, members, templates, config, recorder };
  for (const { name, start } of CONTROLLERS) manager.addReconciler(name, () => start(context));
  return manager;
}
