import { matchesLabels } from "@flotilla/api";
import { hasLength, isNonEmpty, type NonEmpty } from "@flotilla/base";
import type { EnvVar } from "@flotilla/chaos-experiment";
import { AnswerError } from "./answer-error.ts";
import type { App } from "./app.ts";
import { findInstance, Server } from "./server.ts";
import { type Asker, Detector, refuseUnsupported } from "./systems/detector.ts";
import { etcd } from "./systems/etcd.ts";
import { nats } from "./systems/nats.ts";
import { postgres } from "./systems/postgres.ts";
import { isSentinel, redis } from "./systems/redis.ts";
import type { Proposal, System } from "./systems/system.ts";

const SYSTEMS: readonly System[] = [redis, postgres, etcd, nats];

/** A system that an application runs, and how to test it. */
export interface Recognized extends Proposal {
  /** The labels that select all replicas, whatever their roles. */
  labels: Record<string, string>;
  replicas: number;
  nodes: string[];
  env: EnvVar[];
  /** What was recognized and chosen, and why. */
  notes: string[];
}

/** A sign that a container runs a system. */
interface Clue {
  system: System;
  server: Server;
  /**
   * Whether the image is one of the system's. The port alone may also belong to a proxy, or to
   * something that is only compatible.
   */
  hasImage: boolean;
  text: string;
}

/** Labels that differ between replicas, or that change in a failover or an update. */
const VOLATILE_LABEL =
  /(role|hash|revision|version|chart|pod-name|pod-index|instanceName|isMaster)$/i;

/**
 * Recognizes the database or message broker in an application's pods. Resolves to undefined if
 * there is none.
 * @throws AnswerError if that is ambiguous and nobody can be asked, or if no workload would work
 */
export async function recognize(app: App, asker: Asker): Promise<Recognized | undefined> {
  const { inventory } = app;
  const own = inventory.pods.filter(({ metadata }) => matchesLabels(app.labels, metadata.labels));
  const clue = await chooseClue(
    own.flatMap((pod) => Server.allOf(pod, inventory)),
    app,
    asker,
  );
  const detector = new Detector(asker);
  const recognized = clue && (await propose(clue, app, detector));
  for (const topic of ["service", "secret"] as const) {
    if (asker.provided[topic] !== undefined && !detector.decided.has(topic)) {
      throw new AnswerError(`--${topic} does not apply to ${app.name}`);
    }
  }
  return recognized;
}

async function propose(clue: Clue, app: App, detector: Detector): Promise<Recognized> {
  const servers = findReplicas(clue, app);
  const names = servers.map(({ pod }) => pod.metadata.name).join(", ");
  detector.notes.push(`Recognized ${clue.system.title} in ${names}: ${clue.text}.`);
  const proposal = await clue.system.propose(servers, detector);
  const nodes = [
    ...new Set(servers.map(({ pod }) => pod.spec?.nodeName).filter((node) => node !== undefined)),
  ].sort();
  return {
    ...proposal,
    labels: commonLabels(servers),
    replicas: servers.length,
    nodes,
    env: detector.env,
    notes: detector.notes,
  };
}

function findClue(system: System, server: Server): Clue | undefined {
  const hasImage = system.image.test(server.imageName);
  const isAlone = server.pod.spec?.containers.length === 1;
  const hasPort =
    server.declaredPorts.includes(system.port) ||
    ((hasImage || isAlone) && server.routesTo(system.port).length > 0);
  if (isSentinel(server) || (!hasImage && !hasPort)) return undefined;
  const { name, image } = server.container;
  const port = hasImage
    ? ` and the port ${system.port}`
    : `, which is unknown, but the port ${system.port}`;
  return {
    system,
    server,
    hasImage,
    text: `the container ${name} has the image ${image}${hasPort ? port : ""}`,
  };
}

async function chooseClue(
  servers: readonly Server[],
  app: App,
  asker: Asker,
): Promise<Clue | undefined> {
  const clues = SYSTEMS.map((system) => {
    const all = servers
      .map((server) => findClue(system, server))
      .filter((clue) => clue !== undefined);
    // A sidecar may have the same image, but not the port.
    const hasPort = ({ server }: Clue) => server.declaredPorts.includes(system.port);
    return (
      all.find((clue) => clue.hasImage && hasPort(clue)) ??
      all.find(({ hasImage }) => hasImage) ??
      all[0]
    );
  }).filter((clue) => clue !== undefined);

  if (asker.provided.system === undefined) {
    const sentinel = servers.find(isSentinel);
    if (clues.length === 0 && sentinel) {
      throw new AnswerError(`${app.name} has only Sentinels; choose the Redis servers with --app`);
    }
    if (clues.length === 0) return undefined;
    // The user may mean a web server that has a cache as its sidecar.
    const mayBeSidecar = ({ server }: Clue) =>
      !("whyNot" in app.http) && server.container !== server.pod.spec?.containers[0];
    if (hasLength(clues, 1) && clues[0].hasImage && !mayBeSidecar(clues[0])) return clues[0];
  }

  const choices = Object.fromEntries(
    clues.map(({ system, text }) => [system.name, { text: `${system.title}, because ${text}` }]),
  );
  const none = {
    text:
      "whyNot" in app.http ? "none: only check that the pods recover" : "none: send HTTP requests",
  };
  const name = await asker.ask("system", `Which system should be tested in ${app.name}?`, {
    ...choices,
    none,
  });
  return clues.find(({ system }) => system.name === name);
}

/**
 * Finds all replicas of a server. A Service may select only the primary, and a chart may put the
 * replicas into another StatefulSet. So this looks beyond the app's pods.
 */
function findReplicas({ server }: Clue, app: App): NonEmpty<Server> {
  const { pod, inventory, container, imageName } = server;
  const instance = findInstance(pod);
  const owner = pod.metadata.ownerReferences?.[0]?.uid;
  const related = inventory.pods.filter((other) => {
    if (instance) {
      return (
        findInstance(other) === instance && other.metadata.ownerReferences?.[0]?.kind !== "Job"
      );
    }
    return (
      matchesLabels(app.labels, other.metadata.labels) ||
      (owner !== undefined && other.metadata.ownerReferences?.[0]?.uid === owner)
    );
  });
  const servers = related
    .flatMap((other) => Server.allOf(other, inventory))
    .filter(
      (other) =>
        other.container.name === container.name &&
        other.imageName === imageName &&
        !isSentinel(other),
    );
  return isNonEmpty(servers) ? servers : [server];
}

/**
 * Returns the stable labels that the pods of all these servers share.
 * @throws AnswerError if they also select other pods, which a fault must not hit
 */
function commonLabels(servers: NonEmpty<Server>): Record<string, string> {
  const [{ pod, inventory }] = servers;
  const isShared = (key: string, value: string) =>
    servers.every((server) => server.pod.metadata.labels?.[key] === value);
  // CloudNativePG tells its instances from its poolers and Jobs with the constant label podRole.
  const isStable = (key: string) => key === "cnpg.io/podRole" || !VOLATILE_LABEL.test(key);
  const labels = Object.fromEntries(
    Object.entries(pod.metadata.labels ?? {}).filter(
      ([key, value]) => isStable(key) && isShared(key, value),
    ),
  );
  const other = inventory.pods.find(
    (each) =>
      matchesLabels(labels, each.metadata.labels) && !servers.some((server) => server.pod === each),
  );
  if (other) refuseUnsupported(`the labels that its pods share also select ${other.metadata.name}`);
  if (Object.keys(labels).length === 0) refuseUnsupported("its pods share no label");
  return labels;
}
