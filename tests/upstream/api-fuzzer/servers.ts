// Starts the API servers that are compared, and creates the namespaces and kinds that the requests
// need.
import type { ClusterRole } from "@flotilla/api";
import { Client } from "../../../services/apiserver/src/integration/differential/client.ts";
import {
  customObjects,
  define,
} from "../../../services/apiserver/src/integration/differential/definitions.ts";
import { Reference } from "../../../services/apiserver/src/integration/differential/reference.ts";
import { prepare } from "../../../services/apiserver/src/integration/differential/resources.ts";
import { Harness } from "../../../services/apiserver/src/integration/harness.ts";
import { emptyObjects } from "./grow.ts";
import { publishedObjects } from "./objects.ts";

/** Returns the objects in these files and directories, plus an empty one for each missing kind. */
export function listObjects(dirs: readonly string[]) {
  const published = [...publishedObjects(dirs), ...customObjects()];
  return [...published, ...emptyObjects(published)];
}

export class Servers {
  private readonly harness = new Harness();
  private reference: Reference | undefined;

  /** @param program the command of upstream's server */
  async startUpstream(program: string, objects: ReturnType<typeof listObjects>): Promise<Client> {
    this.reference = new Reference();
    await this.reference.start(program);
    const upstream = new Client(this.reference.dir, this.reference.port);
    await upstream.ready();
    await aggregateRoles(upstream);
    return ready(upstream, objects);
  }

  async startFlotilla(objects: ReturnType<typeof listObjects>): Promise<Client> {
    await this.harness.start(1);
    return ready(new Client(this.harness.dir, this.harness.port(0)), objects);
  }

  stop(): void {
    this.reference?.stop();
    this.harness.stop();
  }
}

/**
 * Gives upstream's user-facing roles the rules that its controller would collect for them, since no
 * controller runs here. Ours have them from the start. Each of these roles is part of the next.
 */
async function aggregateRoles(upstream: Client): Promise<void> {
  const path = "/apis/rbac.authorization.k8s.io/v1/clusterroles";
  for (const name of ["view", "edit", "admin"]) {
    const { body } = await upstream.send({
      method: "GET",
      path: `${path}?labelSelector=rbac.authorization.k8s.io/aggregate-to-${name}`,
    });
    const rules = (body as { items: ClusterRole[] }).items.flatMap((role) => role.rules ?? []);
    const response = await upstream.send({
      method: "PATCH",
      path: `${path}/${name}`,
      body: { rules },
      type: "application/merge-patch+json",
    });
    if (response.status !== 200) {
      throw new Error(`upstream's role ${name} got no rules: ${JSON.stringify(response.body)}`);
    }
  }
}

async function ready(server: Client, objects: ReturnType<typeof listObjects>): Promise<Client> {
  await prepare(server);
  await define(server, objects);
  return server;
}
