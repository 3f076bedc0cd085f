import type { Clock, Logger, Random } from "@flotilla/base";
import type { Control, RequestDeps } from "@flotilla/chaos-runner";
import type { ApiClient, EventRecorder, InformerFactory } from "@flotilla/client";

/** The dependencies shared by all controllers. */
export interface ControllerDeps {
  clock: Clock;
  random: Random;
  log: Logger;
  api: ApiClient;
  control: Control;
  requests: RequestDeps;
  informers: InformerFactory;
  events: EventRecorder;
}
