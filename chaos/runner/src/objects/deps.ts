import type { Clock, Logger, Random } from "@flotilla/base";
import type { ApiClient, EventRecorder, InformerFactory } from "@flotilla/client";
import type { Control } from "../run/control.ts";
import type { RequestDeps } from "../watch/attempt.ts";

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
