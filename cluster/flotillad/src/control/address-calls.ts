import { unaryHandler } from "@flotilla/control";
import type { Handlers } from "@flotilla/rpc";
import type { ControlService } from "@flotilla/rpc/gen/flotilla/control/v1/control.ts";
import type { Daemon } from "../daemon/index.ts";
import type { LivePage } from "../dashboard/index.ts";

/** Says at which addresses this host reaches the page, Services, and what is inside of the cluster. */
export function addressCalls(daemon: Daemon, page: Pick<LivePage, "url">): Handlers<typeof ControlService> {
  return {
    page: unaryHandler(async ({ once }) => {
      const port = daemon.running()?.servicesPort.port;
      return { url: page.url(once), servicesUrl: port ? `http://localhost:${port}` : "" };
    }),
    serviceUrl: unaryHandler(async (request) => {
      const cluster = daemon.cluster();
      const namespace = request.namespace || "default";
      if (cluster.servicesPort.isPublished && !request.beside) return { urls: await cluster.servicesPort.urls(namespace, request.name) };
      const urls = await cluster.forwards.urls(namespace, request.name);
      cluster.state.forwards = cluster.forwards.list();
      cluster.save();
      return { urls };
    }),
    reach: unaryHandler(async ({ address }) => ({ socket: await daemon.cluster().inside.open(address) })),
  };
}
