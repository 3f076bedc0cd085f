import { hasLength, type NonEmpty } from "@flotilla/base";
import type { EnvVar } from "@flotilla/chaos-experiment";
import type { DataStoreConfig } from "../input/config.ts";
import type { Workload } from "../model/application.ts";
import type { Route, SecretKey, Server, Setting } from "./server.ts";

/** Thrown when the check can't write to a data store. Its message completes "because". */
export class UntestableError extends Error {
  override name = "UntestableError";
}

/** Operators name the Service of the primary like this. */
const PRIMARY_SERVICE = /-(rw|primary|master)$/;

/**
 * Returns whether a label is one with which charts and operators mark the primary, such as
 * `spilo-role: master` or `cnpg.io/instanceRole: primary`.
 */
const isPrimaryLabel = ([key, value]: [string, string]): boolean =>
  /(role|component)$/i.test(key) && /^(master|primary)$/.test(value);

const leadsToPrimary = ({ service, endpoints }: Route): boolean =>
  PRIMARY_SERVICE.test(service) ||
  endpoints.some(({ metadata }) => Object.entries(metadata.labels ?? {}).some(isPrimaryLabel));

const describeKey = ({ name, key }: SecretKey): string => `the Secret ${name} (key ${key})`;

export interface DetectorInput {
  /** The workload of the first server. */
  workload: Workload;
  /** What the check file says about the data store. */
  given: Partial<DataStoreConfig>;
  /** The commands, variables and ConfigMaps of the containers that may be its clients. */
  clientConfiguration: string;
}

/** Makes the decisions that all systems need, and records notes about them for the user. */
export class Detector {
  /** The explanations of the decisions, as sentences for the user. */
  readonly notes: string[] = [];
  /** The variables of the client. */
  readonly env: EnvVar[] = [];
  readonly workload: Workload;
  readonly given: DetectorInput["given"];
  private readonly clientConfiguration: string;

  constructor({ workload, given, clientConfiguration }: DetectorInput) {
    this.workload = workload;
    this.given = given;
    this.clientConfiguration = clientConfiguration;
  }

  /**
   * Returns the port on which a server listens.
   * @throws UntestableError if it has several, but not the standard one
   */
  findPort({ declaredPorts, container }: Server, standard: number): number {
    if (declaredPorts.length === 0 || declaredPorts.includes(standard)) return standard;
    if (hasLength(declaredPorts, 1)) return declaredPorts[0];
    throw new UntestableError(
      `the container ${container.name} has the ports ${declaredPorts.join(", ")}, but not ${standard}`,
    );
  }

  /** Chooses among the Services of equivalent servers. It prefers one that leads to all of them. */
  findRoute(routes: readonly Route[], what: string): Route {
    const most = Math.max(...routes.map(({ endpoints }) => endpoints.length));
    const widest = routes.filter(({ endpoints }) => endpoints.length === most);
    return this.choose(routes, widest, what);
  }

  /**
   * Chooses the Service that accepts writes. With replicas, it must lead to only one pod, and its
   * name or the pod's labels must say that this is the primary.
   */
  findPrimary(servers: NonEmpty<Server>, port: number): Route {
    const routes = servers.flatMap((server) => server.routesTo(port));
    const likely = routes.filter(
      (route) => route.endpoints.length === 1 && (servers.length === 1 || leadsToPrimary(route)),
    );
    return this.choose(routes, likely, servers.length === 1 ? "the server" : "only the primary");
  }

  /** Returns the address of each server, or that of a Service if the pods have no DNS names. */
  listAddresses(servers: NonEmpty<Server>, port: number): string[] {
    const own = servers.map((server) => server.findAddress(port));
    if (own.every((address) => address !== undefined) && !this.given.service) {
      this.notes.push(`Clients connect to ${own.join(", ")}.`);
      return own;
    }
    const route = this.findRoute(servers[0].routesTo(port), "the servers");
    return [`${route.service}:${route.port}`];
  }

  /**
   * Finds the password, and returns a reference to it, or undefined if there is none.
   * @param setting where the system is known to have it. Otherwise the server's Secrets are searched
   * @throws UntestableError if several keys may have it
   */
  findPassword(server: Server, setting: Setting | undefined): string | undefined {
    const { password: given } = this.given;
    if (given) return this.refer("password", { variable: "", secret: given });
    if (setting) return this.refer("password", setting);

    const likely = server.secretKeys().filter(({ key }) => /pass|auth/i.test(key));
    const [secret, ...others] = new Map(likely.map((each) => [describeKey(each), each])).values();
    if (secret && others.length > 0) {
      const choices = [secret, ...others].map(describeKey).join(", or in ");
      throw new UntestableError(`its password may be in ${choices}. Name it in dataStores`);
    }
    if (secret) return this.refer("password", { variable: "", secret });
    this.notes.push("No password was found.");
    return undefined;
  }

  /**
   * Returns a reference to a setting, for a field of the built-in client.
   * @param what such as "password"
   */
  refer(what: string, setting: Setting): string {
    const name = what.toUpperCase().replaceAll(" ", "_");
    const isLiteral = "value" in setting;
    this.env.push(
      isLiteral
        ? { name, value: setting.value }
        : { name, valueFrom: { secretKeyRef: setting.secret } },
    );
    if (/password|token/.test(what)) {
      const source = isLiteral ? `the server's ${setting.variable}` : describeKey(setting.secret);
      this.notes.push(`The ${what} is in ${source}.`);
    }
    return `$(${name})`;
  }

  /**
   * Chooses the route by which clients reach the server: the one that the check file names, or else
   * the likely one that the application names, or else a likely one with a cluster IP.
   */
  private choose(routes: readonly Route[], likely: readonly Route[], what: string): Route {
    const { given, clientConfiguration } = this;
    const words = new Set(clientConfiguration.split(/[^-\w]+/));
    const route = given.service
      ? routes.find(({ service }) => service === given.service)
      : (likely.find(({ service }) => words.has(service)) ??
        likely.find(({ isHeadless }) => !isHeadless) ??
        likely[0]);
    if (!route) {
      const names = [...new Set(routes.map(({ service }) => service))].join(", ");
      const problem = given.service
        ? `the Service ${given.service} doesn't lead to it`
        : `no Service is known to lead to ${what}`;
      throw new UntestableError(`${problem}${names && `. Name one of ${names} in dataStores`}`);
    }
    this.notes.push(`Clients connect to the Service ${route.service}:${route.port}.`);
    return route;
  }
}
