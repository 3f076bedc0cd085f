import type { Logger } from "@flotilla/base";
import type { TlsPolicy } from "@flotilla/process";
import {
  apiErrorToGrpc,
  bind,
  hotPathTransport,
  type RunningServer,
  type ServerTls,
  type ServiceBinding,
  startServer,
} from "@flotilla/rpc";
import { ApiServerService } from "@flotilla/rpc/api-replies";
import { ANONYMOUS, unauthorized } from "../authn/authenticator.ts";
import type { RequestMetrics } from "../http/metrics.ts";
import { toStatus } from "../http/respond.ts";
import type { Call, User } from "../request/call.ts";
import type { Reply } from "../request/reply.ts";
import type { Certificates, CertificateTexts } from "../tls/certificates.ts";
import { rejectionLog } from "../tls/rejection-log.ts";
import { type CallDeps, createGrpcCall } from "./call.ts";
import { createHandlers } from "./handlers.ts";
import { MAX_REQUEST_BYTES, withBoundedRequests } from "./request-limits.ts";

/**
 * A client that disappears without closing its connection is detected within three of these
 * periods.
 */
const KEEPALIVE_MS = 10_000;

interface GrpcDeps extends CallDeps {
  log: Logger;
  metrics: RequestMetrics;
}

/**
 * Returns flotilla.api.v1, which offers the requests of the REST API to this project's components
 * over gRPC.
 */
export function grpcApi(
  { log, metrics, ...deps }: GrpcDeps,
  handler: (call: Call) => Promise<Reply>,
): ServiceBinding {
  const fail = (error: unknown) => apiErrorToGrpc(toStatus(error, log));
  return bind(withBoundedRequests(ApiServerService), createHandlers(deps, metrics, handler, fail));
}

/**
 * Serves flotilla.api.v1 over TLS. Clients authenticate by certificate or bearer token, as over
 * REST.
 */
export function startGrpc(
  deps: GrpcDeps,
  { address, tlsPolicy }: { address: string; tlsPolicy: TlsPolicy },
  certificates: Certificates,
  core: { handle: (call: Call) => Promise<Reply>; authenticate: (call: Call) => Promise<User> },
): Promise<RunningServer> {
  const callDeps = { ...deps, certificates };
  const keepalive = { clock: deps.clock, periodMs: KEEPALIVE_MS };
  return startServer({
    address,
    tls: createServerTls(certificates, tlsPolicy, deps),
    services: [grpcApi(callDeps, core.handle)],
    keepalive,
    transport: hotPathTransport(),
    maxRequestBytes: MAX_REQUEST_BYTES,
    // The message hasn't been read yet, so the call names no resource.
    async authenticate(caller) {
      try {
        const user = await core.authenticate(
          createGrpcCall(callDeps, caller, undefined, { verb: "", query: {} }).call,
        );
        if (user.name === ANONYMOUS.name) throw unauthorized();
        caller.session.markAuthenticated?.();
        return user.name;
      } catch (error) {
        throw apiErrorToGrpc(toStatus(error, deps.log));
      }
    },
  });
}

function createServerTls(
  certificates: Certificates,
  policy: TlsPolicy,
  { clock, log }: GrpcDeps,
): ServerTls {
  const { current } = certificates;
  const logRejected = rejectionLog(clock, log);
  let renewed: CertificateTexts | undefined;
  certificates.onRenewed((texts) => {
    renewed = texts;
  });
  return {
    // A client certificate is requested but not required, since a client may send a token instead.
    options: {
      ...current,
      ...policy,
      requestCert: current.ca !== undefined,
      rejectUnauthorized: false,
    },
    renewed() {
      const texts = renewed;
      renewed = undefined;
      return texts && { ...texts, ...policy };
    },
    onRejected: (reason) => logRejected(`failed to verify its certificate: ${reason}`),
  };
}
