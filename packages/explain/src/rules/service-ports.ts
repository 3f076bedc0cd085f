import { isPodReady, type Pod, type Service } from "@flotilla/api";
import { citeField, names } from "../evidence.ts";
import type { Finding, Text } from "../rule.ts";
import type { ClusterSnapshot } from "../snapshot.ts";
import { PodSockets } from "../sockets.ts";

type ServicePort = NonNullable<NonNullable<Service["spec"]>["ports"]>[number];

/**
 * Finds Service ports without a working target: the named port doesn't exist, or no process listens
 * on it.
 */
export function portFindings(
  service: Service,
  pods: readonly Pod[],
  snapshot: ClusterSnapshot,
): Finding[] {
  return (service.spec?.ports ?? []).flatMap((port, at): Finding[] => {
    const target = port.targetPort ?? port.port;
    const named = typeof target === "string" && !/^\d+$/.test(target);
    if (named && !pods.some((pod) => resolvePortNumber(pod, target) !== undefined)) {
      const text = {
        en: `Port ${port.port} has no target: no container of its pods has a port named "${target}".`,
        es: `El puerto ${port.port} no tiene destino: ningún contenedor de sus pods tiene un puerto llamado "${target}".`,
      };
      return [
        {
          severity: "problem",
          text,
          evidence: [citeField(service, `spec.ports[${port.port}].targetPort`, target)],
        },
      ];
    }
    if ((port.protocol ?? "TCP") !== "TCP") return [];
    return notListeningFindings(service, port, at, listenersAt(pods, target, snapshot));
  });
}

/** What is known about one pod behind a port of a Service. */
interface Listener {
  pod: string;
  /** The pod's port that gets the connections. */
  port: number;
  state: "listening" | "loopback-only" | "not-listening";
  /** The pod's listening ports that are reachable from outside the pod. */
  open: number[];
}

function resolvePortNumber({ spec }: Pod, target: string | number): number | undefined {
  if (typeof target === "number" || /^\d+$/.test(target)) return Number(target);
  const containers = [...spec.containers, ...(spec.initContainers ?? [])];
  return containers.flatMap(({ ports = [] }) => ports).find(({ name }) => name === target)
    ?.containerPort;
}

/** Skips hostNetwork pods, whose sockets include the sockets of the whole node. */
function listenersAt(
  pods: readonly Pod[],
  target: string | number,
  snapshot: ClusterSnapshot,
): Listener[] {
  const listeners: Listener[] = [];
  for (const pod of pods) {
    if (!isPodReady(pod) || pod.spec?.hostNetwork) continue;
    const sockets = snapshot.one(PodSockets, pod.metadata.name, pod.metadata.namespace)?.status
      .ports;
    const port = resolvePortNumber(pod, target);
    if (!sockets || port === undefined) continue;
    const found = sockets.find((one) => one.port === port);
    const state = !found ? "not-listening" : found.loopbackOnly ? "loopback-only" : "listening";
    const open = sockets.filter((one) => !one.loopbackOnly).map((one) => one.port);
    listeners.push({ pod: pod.metadata.name!, port, state, open });
  }
  return listeners;
}

function notListeningFindings(
  service: Service,
  { port }: ServicePort,
  at: number,
  known: readonly Listener[],
): Finding[] {
  const bad = known.filter(({ state }) => state !== "listening");
  const [first] = bad;
  if (!first) return [];

  const open = [...new Set(bad.flatMap((one) => one.open))].sort((a, b) => a - b);
  const all = bad.length === known.length;
  const pods = names(bad.map(({ pod }) => pod));
  const isLoopbackOnly = first.state === "loopback-only";
  const where = isLoopbackOnly ? LOOPBACK_ONLY : open.length > 0 ? listens(open) : NOT_LISTENING;
  const text = {
    en: `Port ${port} targets port ${first.port} of ${all ? "its pods" : pods}, which does not accept connections. ${where.en}`,
    es: `El puerto ${port} apunta al puerto ${first.port} de ${all ? "sus pods" : pods}, que no acepta conexiones. ${where.es}`,
  };

  const { name, namespace } = service.metadata;
  const patch = JSON.stringify([
    { op: "replace", path: `/spec/ports/${at}/targetPort`, value: open[0] },
  ]);

  return [
    {
      severity: "problem",
      text,
      evidence: [
        citeField(
          service,
          `spec.ports[${port}].targetPort`,
          service.spec.ports?.[at]?.targetPort ?? port,
        ),
      ],
      ...(all &&
        !isLoopbackOnly &&
        open.length === 1 && {
          next: `kubectl -n ${namespace} patch service ${name} --type=json -p '${patch}'`,
        }),
    },
  ];
}

const LOOPBACK_ONLY: Text = {
  en: "The process listens only on 127.0.0.1, which is unreachable from outside the pod. Make it listen on all addresses (0.0.0.0).",
  es: "El proceso solo escucha en 127.0.0.1, que no es accesible desde fuera del pod. Haz que escuche en todas las direcciones (0.0.0.0).",
};
const NOT_LISTENING: Text = {
  en: "No process there listens on any port.",
  es: "Ningún proceso escucha allí en ningún puerto.",
};
const listens = (ports: readonly number[]): Text => ({
  en: `The process there listens on ${names(ports.map(String))}.`,
  es: `El proceso escucha allí en ${names(ports.map(String))}.`,
});
