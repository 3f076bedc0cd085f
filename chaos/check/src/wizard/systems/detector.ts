import { assert, hasLength, type NonEmpty } from "@flotilla/base";
import type { EnvVar } from "@flotilla/chaos-experiment";
import { AnswerError } from "../answer-error.ts";
import type { Route, SecretKey, Server, Setting } from "../server.ts";

/** The choices that the user makes if they are ambiguous. */
export type Topic = "system" | "service" | "secret";

export interface Asker {
  /** The answers that flags have given. They also override what is unambiguous. */
  provided: Partial<Record<Topic, string>>;
  /**
   * Resolves to the name of a choice.
   * @throws AnswerError if the provided answer is none, or if there is no answer and no terminal
   */
  ask(topic: Topic, question: string, choices: Record<string, { text: string }>): Promise<string>;
}

/**
 * Returns whether a label is one with which charts and operators mark the primary, such as
 * `spilo-role: master` or `cnpg.io/instanceRole: primary`.
 */
const isPrimaryLabel = ([key, value]: [string, string]): boolean =>
  /(role|component)$/i.test(key) && /^(master|primary)$/.test(value);

/**
 * Makes the decisions that all systems need. It records a note for each, and asks if there is more
 * than one possibility.
 */
export class Detector {
  /** The explanations of the decisions, as sentences for the user. */
  readonly notes: string[] = [];
  /** The workload's variables. */
  readonly env: EnvVar[] = [];
  /** The topics that had a bearing on the result. */
  readonly decided = new Set<Topic>();
  private readonly asker: Asker;

  constructor(asker: Asker) {
    this.asker = asker;
  }

  /**
   * Returns the port on which a server listens.
   * @throws AnswerError if it has several, but not the standard one
   */
  port({ declaredPorts, container }: Server, standard: number): number {
    if (declaredPorts.length === 0 || declaredPorts.includes(standard)) return standard;
    if (hasLength(declaredPorts, 1)) return declaredPorts[0];
    throw new AnswerError(
      `the container ${container.name} has the ports ${declaredPorts.join(", ")}, but not ${standard}`,
    );
  }

  /**
   * Chooses among Services of equivalent servers. It prefers one that leads to all of them, and
   * then one with a cluster IP.
   */
  async route(routes: readonly Route[], what: string): Promise<Route> {
    const most = Math.max(...routes.map(({ endpoints }) => endpoints.length));
    const widest = routes.filter(({ endpoints }) => endpoints.length === most);
    const withClusterIp = widest.filter(({ isHeadless }) => !isHeadless);
    return this.chooseRoute(routes, withClusterIp.length > 0 ? withClusterIp : widest, what);
  }

  /**
   * Chooses the Service that accepts writes. With replicas, it must lead to only one pod, and the
   * labels must say that it is the primary.
   */
  async routeToPrimary(servers: NonEmpty<Server>, port: number): Promise<Route> {
    const routes = servers
      .flatMap((server) => server.routesTo(port))
      .filter(({ endpoints }) => endpoints.length === 1);
    if (servers.length === 1) return this.route(routes, "the server");
    const marked = routes.filter(({ endpoints }) =>
      endpoints.some(({ metadata }) => Object.entries(metadata.labels ?? {}).some(isPrimaryLabel)),
    );
    return this.chooseRoute(
      routes,
      marked.length > 1 ? marked.filter(({ isHeadless }) => !isHeadless) : marked,
      "only the primary",
    );
  }

  /**
   * Returns the address of each server, or the address of a Service if the pods have no DNS names.
   */
  async addresses(servers: NonEmpty<Server>, port: number): Promise<string[]> {
    const own = servers
      .map(({ pod: { spec } }) =>
        spec?.hostname && spec.subdomain ? `${spec.hostname}.${spec.subdomain}:${port}` : undefined,
      )
      .filter((address) => address !== undefined);
    if (own.length === servers.length && this.asker.provided.service === undefined) {
      this.notes.push(`Clients connect to ${own.join(", ")}, the pods' own names.`);
      return own;
    }
    const route = await this.route(servers[0].routesTo(port), "the servers");
    return [`${route.service}:${route.port}`];
  }

  /**
   * Finds the password, and returns a reference to it, or undefined if there is none.
   * @param setting where the system is known to have it. Otherwise the server's Secrets are
   *   searched
   */
  async password(server: Server, setting: Setting | undefined): Promise<string | undefined> {
    this.decided.add("secret");
    const isProvided = this.asker.provided.secret !== undefined;
    if (setting && !isProvided) return this.reference("password", setting);

    const all = [...server.inventory.secretKeys].flatMap(([name, keys]) =>
      keys.map((key) => ({ name, key })),
    );
    const likely = server.secretKeys().filter(({ key }) => /pass|auth/i.test(key));
    const candidates = new Map(
      (isProvided ? all : likely).map((secret) => [`${secret.name}/${secret.key}`, secret]),
    );
    const choices = Object.fromEntries(
      [...candidates].map(([id, secret]) => [id, { text: secretText(secret) }]),
    );

    const [only = "none"] = candidates.keys();
    const isAsked = isProvided || candidates.size > 1;
    const question = "Which Secret has the password?";
    const secret = candidates.get(
      isAsked
        ? await this.asker.ask("secret", question, { ...choices, none: { text: "no password" } })
        : only,
    );

    if (secret) {
      return this.reference(
        "password",
        { secret, variable: "" },
        isAsked ? "as you chose" : "the only one that the server has",
      );
    }

    this.notes.push(
      isAsked
        ? "Clients send no password."
        : "Clients send no password, because none was found. To set one, use --secret NAME/KEY.",
    );
    return undefined;
  }

  /**
   * Returns the value for a field of the built-in client.
   * @param what such as "password"
   */
  reference(what: string, setting: Setting, why = `like the server's ${setting.variable}`): string {
    if ("value" in setting) {
      this.notes.push(`The ${what} is copied into the file from the server's ${setting.variable}.`);
      return setting.value;
    }
    const name = what.toUpperCase().replaceAll(" ", "_");
    this.env.push({ name, valueFrom: { secretKeyRef: setting.secret } });
    this.notes.push(`The ${what} comes from ${secretText(setting.secret)}, ${why}.`);
    return `$(${name})`;
  }

  /**
   * Chooses the route by which clients reach the server.
   * @param likely the routes for which there is evidence
   */
  private async chooseRoute(
    routes: readonly Route[],
    likely: readonly Route[],
    what: string,
  ): Promise<Route> {
    this.decided.add("service");
    if (routes.length === 0) {
      throw new AnswerError(
        `no Service leads to ${what}; create one, or wait until the pods are ready`,
      );
    }
    const endpointsText = ({ endpoints }: Route) =>
      endpoints.map(({ metadata }) => metadata.name).join(", ");
    const choices = Object.fromEntries(
      routes.map((route) => [route.service, { text: `now leads to ${endpointsText(route)}` }]),
    );
    const isClear = hasLength(likely, 1) && this.asker.provided.service === undefined;
    const name = isClear
      ? likely[0].service
      : await this.asker.ask("service", `Which Service leads to ${what}?`, choices);
    const route = routes.find(({ service }) => service === name);
    assert(route, "the answer is one of the choices");
    this.notes.push(
      `Clients connect to port ${route.port} of the Service ${name}, which leads to ${what} (now ${endpointsText(route)}).`,
    );
    return route;
  }
}

const secretText = ({ name, key }: SecretKey): string => `the key ${key} of the Secret ${name}`;

/**
 * Refuses a setup for which no working file can be written.
 * @param why completes "because"
 */
export function refuseUnsupported(why: string): never {
  throw new AnswerError(
    `no workload can be proposed, because ${why}. Use --system none to test only that the pods recover, and add a workload by hand`,
  );
}
