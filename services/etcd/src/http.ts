import type { IncomingMessage, RequestListener, ServerResponse } from "node:http";
import { METRICS_CONTENT_TYPE } from "@flotilla/base/prometheus.ts";
import type { Replica } from "./node/replica.ts";
import { ALARM_NAMES, CORRUPT } from "./node/state-machine.ts";
import { CLUSTER_VERSION, SERVER_VERSION } from "./version.ts";

const HEALTH_TIMEOUT_MS = 1000;
export interface HttpDeps {
  readonly replica: Replica;
  readonly metrics: () => string;
  readonly after: (fn: () => void, ms: number) => { cancel(): void };
  readonly checked: (healthy: boolean) => void;
}

/** A health check. `done` gets undefined if it passes, otherwise the reason for the failure. */
type Check = { name: string; run: (done: (failure: string | undefined) => void) => void };

/**
 * Serves /health, /livez, /readyz, /version and /metrics, as etcd does on its client and metrics
 * URLs.
 */
export function httpApi(deps: HttpDeps): RequestListener {
  const { replica } = deps;
  const checks = createChecks(deps);
  return (request, response) => {
    const url = URL.parse(request.url ?? "/", "http://localhost");
    if (!url) return send(response, 400, "text/plain; charset=utf-8", "400 Bad Request\n");

    switch (url.pathname) {
      case "/version":
        return onGet(request, response, () =>
          json(response, 200, { etcdserver: SERVER_VERSION, etcdcluster: CLUSTER_VERSION }),
        );
      case "/metrics":
        return onGet(request, response, () =>
          send(response, 200, METRICS_CONTENT_TYPE, deps.metrics()),
        );
      case "/health":
        return onGet(request, response, () => health(url.searchParams, response));
      case "/livez":
        return onGet(request, response, () =>
          probe("livez", [checks.serializable], url.searchParams, response),
        );
      case "/readyz":
        return onGet(request, response, () =>
          probe(
            "readyz",
            [checks.corruption, checks.serializable, checks.linearizable],
            url.searchParams,
            response,
          ),
        );
      default:
        return send(response, 404, "text/plain; charset=utf-8", "404 page not found\n");
    }
  };

  /**
   * Handles /health. A member is healthy if it has no alarms except excluded ones, has a leader,
   * and can read within the timeout.
   */
  function health(query: URLSearchParams, response: ServerResponse): void {
    const respond = (reason: string) => {
      deps.checked(reason === "");
      json(response, reason ? 503 : 200, { health: reason ? "false" : "true", reason });
    };
    const excluded = new Set(query.getAll("exclude"));
    for (const set of replica.stateMachine.alarms.values()) {
      for (const alarm of set) {
        if (!excluded.has(ALARM_NAMES[alarm]!)) return respond(`ALARM ${ALARM_NAMES[alarm]}`);
      }
    }
    const serializable = query.get("serializable") === "true";
    if (!serializable && replica.node.leader === 0) return respond("RAFT NO LEADER");
    (serializable ? checks.serializable : checks.linearizable).run((failure) =>
      respond(failure ? `QGET ERROR:${failure}` : ""),
    );
  }
}

function createChecks({
  replica,
  after,
}: HttpDeps): Record<"corruption" | "serializable" | "linearizable", Check> {
  return {
    corruption: {
      name: "data_corruption",
      run: (done) =>
        done(replica.stateMachine.hasAlarm(CORRUPT) ? "alarm activated: CORRUPT" : undefined),
    },
    // A process that can serve this request can also read its local state.
    serializable: { name: "serializable_read", run: (done) => done(undefined) },
    linearizable: {
      name: "linearizable_read",
      run(done) {
        let finished = false;
        const finish = (failure: string | undefined) => {
          if (finished) return;
          finished = true;
          timer.cancel();
          done(failure);
        };
        const timer = after(() => finish("context deadline exceeded"), HEALTH_TIMEOUT_MS);
        replica.linearizable((error) => finish(error?.message));
      },
    },
  };
}

/**
 * Runs the checks sequentially. The response lists them if one has failed or the query has
 * `verbose`.
 */
function probe(
  name: string,
  checks: Check[],
  query: URLSearchParams,
  response: ServerResponse,
  lines: string[] = [],
  failed = false,
): void {
  const excluded = query.getAll("exclude");
  const [check, ...rest] = checks.filter((c) => !excluded.includes(c.name));
  if (!check) {
    const details = failed || query.has("verbose") ? lines.join("") : "";
    return send(
      response,
      failed ? 503 : 200,
      "text/plain; charset=utf-8",
      `${details}${failed ? `${name} check failed\n` : "ok\n"}`,
    );
  }
  check.run((failure) => {
    lines.push(
      failure === undefined ? `[+]${check.name} ok\n` : `[-]${check.name} failed: ${failure}\n`,
    );
    probe(name, rest, query, response, lines, failed || failure !== undefined);
  });
}

function onGet(request: IncomingMessage, response: ServerResponse, respond: () => void): void {
  if (request.method === "GET") return respond();
  response.setHeader("allow", "GET");
  send(response, 405, "text/plain; charset=utf-8", "Method Not Allowed\n");
}

function json(response: ServerResponse, code: number, body: object): void {
  send(response, code, "application/json", JSON.stringify(body));
}

export function send(response: ServerResponse, code: number, type: string, body: string): void {
  response.writeHead(code, {
    "content-type": type,
    "content-length": Buffer.byteLength(body),
  });
  response.end(body);
}
