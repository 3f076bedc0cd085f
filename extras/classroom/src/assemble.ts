import type { ApiClient } from "@flotilla/client";
import { Manager } from "@flotilla/controller";
import type { BasePorts, HealthCheck } from "@flotilla/process";
import { startClassroomController } from "./controller.ts";
import { Door } from "./door/door.ts";
import { Places } from "./door/places.ts";
import { Usage } from "./door/usage.ts";
import type { ClusterTemplate } from "./plan/template.ts";
import { ResultsCollector } from "./results/collector.ts";
import { askLabs } from "./results/page-labs.ts";

export interface ClassroomConfig {
  namespace: string;
  template: ClusterTemplate;
  key: string;
  /** Undefined: all addresses, IPv4 and IPv6. */
  address: string | undefined;
  port: number;
}

export interface ClassroomService {
  checks: HealthCheck[];
  stop(): Promise<void>;
}

/** Starts the controller of Classrooms, the door to the live pages, and the collector of results. */
export async function createClassroomService(ports: BasePorts & { client: ApiClient }, config: ClassroomConfig): Promise<ClassroomService> {
  const { clock, client, log } = ports;
  const { namespace, template, key } = config;
  const manager = new Manager(ports);
  const { informers } = manager;
  const recorder = manager.eventRecorder({ component: "flotilla-classroom" });
  const controller = startClassroomController({ ...ports, informers, recorder, namespace, template, key });
  const places = new Places(informers, namespace, key);
  const ask = askLabs.bind(undefined, clock);
  const collector = new ResultsCollector({ clock, log, client, informers, places, ask }, namespace, key);
  manager.add("classroom", (signal) => {
    controller.start(signal);
    const collecting = collector.run(signal);
    return [controller, { stopped: () => collecting }];
  });
  const running = manager.start();
  const door = await new Door(places, new Usage({ client, clock, log }, namespace), log).listen(config.address, config.port);
  return {
    checks: manager.checks(),
    async stop() {
      door.close();
      await running.stop();
    },
  };
}
