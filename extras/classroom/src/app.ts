import type { ApiClient } from "@flotilla/client";
import { Manager } from "@flotilla/controller";
import type { BaseDeps, HealthCheck } from "@flotilla/process";
import { startClassroomController } from "./controller.ts";
import type { ClusterTemplate } from "./plan/template.ts";
import { ClusterLocator } from "./proxy/cluster-locator.ts";
import { DashboardProxy } from "./proxy/dashboard-proxy.ts";
import { UsageRecorder } from "./proxy/usage.ts";
import { ResultsCollector } from "./results/collector.ts";
import { fetchLabResults } from "./results/lab-client.ts";

export interface ClassroomConfig {
  namespace: string;
  template: ClusterTemplate;
  key: string;
  /** The address to listen on. If undefined, all IPv4 and IPv6 addresses. */
  address: string | undefined;
  port: number;
}

export interface ClassroomService {
  checks: HealthCheck[];
  stop(): Promise<void>;
}

/**
 * Starts the Classroom controller, the reverse proxy for the dashboards, and the results collector.
 */
export async function createClassroomService(
  deps: BaseDeps & { client: ApiClient },
  config: ClassroomConfig,
): Promise<ClassroomService> {
  const { clock, client, log } = deps;
  const { namespace, template, key } = config;

  const manager = new Manager(deps);
  const { informers } = manager;
  const recorder = manager.eventRecorder({ component: "flotilla-classroom" });
  const controller = startClassroomController({
    ...deps,
    informers,
    recorder,
    namespace,
    template,
    key,
  });

  const locator = new ClusterLocator(informers, namespace, key);
  const fetchResults = fetchLabResults.bind(undefined, clock);
  const collector = new ResultsCollector(
    { clock, log, client, informers, locator, fetchResults },
    namespace,
    key,
  );
  manager.add("classroom", (signal) => {
    controller.start(signal);
    const collecting = collector.run(signal);
    return [controller, { stopped: () => collecting }];
  });

  const running = manager.start();
  const proxy = await new DashboardProxy(
    locator,
    new UsageRecorder({ client, clock, log }, namespace),
    log,
  ).listen(config.address, config.port);

  return {
    checks: manager.checks(),
    async stop() {
      proxy.close();
      await running.stop();
    },
  };
}
