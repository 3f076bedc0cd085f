import type { Clock, Logger, Random } from "@flotilla/base";
import type { ApiClient, EventRecorder, InformerFactory } from "@flotilla/client";
import type { Control } from "../run/control.ts";
import type { RequestPorts } from "../watch/attempt.ts";

/** What the controllers of all kinds need. */
export interface ObjectPorts {
  clock: Clock;
  random: Random;
  log: Logger;
  api: ApiClient;
  control: Control;
  requests: RequestPorts;
  informers: InformerFactory;
  events: EventRecorder;
}
