import { readFileSync } from "node:fs";
import { get } from "node:https";
import { text } from "node:stream/consumers";
import { connect } from "node:tls";
import { loadKubeconfig } from "@flotilla/client";
import type { NodeSpec } from "@flotilla/cluster-spec";
import { connectInside } from "@flotilla/forwarding/tunnel.ts";
import { KVService, RangeRequest } from "@flotilla/rpc/etcd";
import type { FaultDeps } from "./dependencies.ts";
import type { Revisions } from "./stale-reads.ts";

const API_PORT = 6443;
const TIMEOUT_MS = 1000;
/** Lists a single object. With resourceVersion=0, the API server serves it from the watch cache. */
const FROM_CACHE = "/api/v1/namespaces?resourceVersion=0&fieldSelector=metadata.name%3Ddefault";

/** Reads the current revision from a node's etcd member and from its API server. */
export function readRevisions(
  { name, address }: NodeSpec,
  { layout, etcdClient }: Pick<FaultDeps, "layout" | "etcdClient">,
): Revisions {
  return {
    async stored() {
      const request = RangeRequest.create({ key: Buffer.from("/"), countOnly: true });
      const { header } = await (await etcdClient(name)).call(KVService.range, request, {
        timeoutMs: TIMEOUT_MS,
      });
      return header!.revision;
    },
    async served() {
      const { tls } = loadKubeconfig(layout.superAdminKubeconfig, (path) =>
        readFileSync(path, "utf8"),
      );
      const socket = await connectInside(layout.forwardSocket, `${address}:${API_PORT}`);
      const createConnection = () =>
        connect({ socket, host: address, ca: tls.ca, cert: tls.cert, key: tls.key });

      const list = await new Promise<string>((resolve, reject) => {
        const request = get(
          { host: address, path: FROM_CACHE, createConnection, timeout: TIMEOUT_MS },
          (response) => {
            text(response).then(resolve, reject);
          },
        );
        request
          .once("timeout", () => request.destroy(new Error("no response")))
          .once("error", reject);
      }).finally(() => socket.destroy());

      return Number(JSON.parse(list).metadata.resourceVersion);
    },
  };
}
