import type { Container } from "@flotilla/api";
import { KUBERNETES_MAJOR, KUBERNETES_MINOR } from "@flotilla/base";

/** The sender of a request, as it appears in the User-Agent header. */
type Sender = "probe" | "lifecycle";

/**
 * Resolves a port number or the name of a container port. Returns undefined if no port has this
 * name.
 */
export function resolvePort(
  port: string | number | undefined | object,
  container: Container,
): number | undefined {
  if (typeof port === "number") return port;
  if (typeof port !== "string") return undefined;
  if (/^\d+$/.test(port)) return Number(port);
  return container.ports?.find((p) => p.name === port)?.containerPort;
}

/**
 * Returns the error message for an unknown port name. Upstream reads a name that none of the
 * container's ports has as a number, and users search for this message.
 */
export const unknownPortMessage = (name: unknown): string =>
  `strconv.Atoi: parsing "${name}": invalid syntax`;

export interface HttpTarget {
  scheme: "http" | "https";
  host: string;
  port: number;
  path: string;
  headers: Record<string, string>;
  /** Additional values of these headers. Each is sent as a separate header line. */
  repeated?: readonly { name: string; value: string }[];
}

type HttpGet = NonNullable<NonNullable<Container["livenessProbe"]>["httpGet"]>;

/**
 * Returns the target of an httpGet action, or undefined if its port doesn't exist.
 * @param podIP the pod's address; in the host network this is the host's address
 */
export function httpTarget(
  action: HttpGet,
  container: Container,
  podIP: string,
  sender: Sender = "probe",
): HttpTarget | undefined {
  const port = resolvePort(action.port, container);
  if (port === undefined) return undefined;
  const path = action.path || "/";
  return {
    scheme: action.scheme === "HTTPS" ? "https" : "http",
    host: action.host || podIP,
    port,
    path: path.startsWith("/") ? path : `/${path}`,
    ...buildHeaders(action, sender),
  };
}

/**
 * Returns the request headers of an HTTP action. The action's headers replace the defaults, however
 * they are spelled. An empty Accept or User-Agent means that none is sent.
 */
function buildHeaders(
  { httpHeaders = [] }: HttpGet,
  sender: Sender,
): Pick<HttpTarget, "headers" | "repeated"> {
  const defaults = {
    "User-Agent": `kube-${sender}/${KUBERNETES_MAJOR}.${KUBERNETES_MINOR}`,
    Accept: "*/*",
    Connection: "close",
  };
  const customNames = new Set(httpHeaders.map(({ name }) => name.toLowerCase()));
  const kept = Object.entries(defaults).filter(([name]) => !customNames.has(name.toLowerCase()));
  const custom = httpHeaders.filter(
    ({ name, value }) => value || !/^(accept|user-agent)$/i.test(name),
  );
  const firsts = custom.filter(
    (header) =>
      custom.find(({ name }) => name.toLowerCase() === header.name.toLowerCase()) === header,
  );
  // A request can only have one Host and one User-Agent.
  const repeated = custom.filter(
    (header) => !firsts.includes(header) && !/^(host|user-agent)$/i.test(header.name),
  );
  return {
    headers: Object.fromEntries([...kept, ...firsts.map(({ name, value }) => [name, value])]),
    repeated,
  };
}
