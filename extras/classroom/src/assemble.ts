import { type ApiClient, createEventRecorder, createInformerFactory } from "@flotilla/client";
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
  const stopped = new AbortController();
  const informers = createInformerFactory(ports);
  const recorder = createEventRecorder({ client, clock, log }, { component: "flotilla-classroom" });
  const controller = startClassroomController({ ...ports, informers, recorder, namespace, template, key });
  const places = new Places(informers, namespace, key);
  const ask = askLabs.bind(undefined, clock);
  const collector = new ResultsCollector({ clock, log, client, informers, places, ask }, namespace, key);
  informers.start(stopped.signal);
  controller.start(stopped.signal);
  const collecting = collector.run(stopped.signal);
  const door = await new Door(places, new Usage({ client, clock, log }, namespace), log).listen(config.address, config.port);
  return {
    checks: [{ name: "classroom", check: () => controller.fault() }],
    async stop() {
      stopped.abort();
      door.close();
      await Promise.all([controller.stopped(), collecting]);
      await recorder.flush();
    },
  };
}
