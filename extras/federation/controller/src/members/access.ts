import type { KubeObject, ResourceType } from "@flotilla/api";
import type { Clock } from "@flotilla/base";
import type { ApiClient, ClientConfig } from "@flotilla/client";
import { createRestClient } from "@flotilla/client/rest/api-client.ts";
import { callRest, open, restDeps } from "@flotilla/client/rest/call.ts";
import { discoverKinds } from "@flotilla/client/rest/discovery.ts";
import { createNodeHttp } from "@flotilla/client/rest/node-http.ts";

/** A connection to a cluster's API server. Failed calls throw ApiError. */
export interface ApiAccess {
  client: ApiClient;
  /** Returns all kinds that the server has, in all versions. */
  kinds(): Promise<ResourceType<KubeObject>[]>;
  /** Returns the version of Kubernetes, such as "v1.36.2". */
  version(): Promise<string>;
  /**
   * Checks that the API server is ready. Rejects with ServiceUnavailable if the server is
   * unreachable, and with another error if it reports that it isn't ready.
   */
  ready(): Promise<void>;
  close(): void;
}

const READY_TIMEOUT_MS = 5_000;

export function connectRest(clock: Clock, config: ClientConfig): ApiAccess {
  const readFile = () => {
    throw new Error("credentials of clusters are in Secrets, not in files");
  };
  const deps = { clock, readFile, http: createNodeHttp(config.server, config.tls) };
  const rest = restDeps(deps, config);
  const client = createRestClient(deps, config);
  return {
    client,
    kinds: () => discoverKinds(rest),
    version: async () =>
      (await callRest<{ gitVersion: string }>(rest, { method: "GET", path: "/version" }))
        .gitVersion,
    async ready() {
      const { body } = await open(
        rest,
        { method: "GET", path: "/readyz", accept: "*/*" },
        READY_TIMEOUT_MS,
      );
      for await (const _ of body); // drain the body, so that the connection can be reused
    },
    close: () => client.close(),
  };
}
