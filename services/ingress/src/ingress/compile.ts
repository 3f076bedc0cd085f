import type { Ingress } from "@flotilla/api";
import { comparePrecedence } from "../precedence.ts";
import { isSupportedHash } from "../proxy/passwords.ts";
import { HostTable } from "../routing/hosts.ts";
import { Pattern } from "../routing/pattern.ts";
import type { Backend, BasicAuth, PathMatch, Route, Rule } from "../routing/route.ts";
import { sortRoutes } from "../routing/routes.ts";
import type { Certificate, Entry } from "../routing/table.ts";
import {
  decodeSecret,
  getCertificate,
  resolveTarget,
  SourceError,
  type Sources,
} from "../sources.ts";
import { readAnnotations } from "./annotations.ts";
import { type IngressBackend, parseDefaultBackend } from "./default-backend.ts";
import { parseAffinity, parseRateLimits, type Settings } from "./settings.ts";

export interface PortNumbers {
  http: number;
  https: number;
}

export interface CompileInput {
  /** The Ingresses that this proxy serves. */
  ingresses: readonly Ingress[];
  sources: Sources;
  ports: PortNumbers;
  /** The certificate for hosts that have none. */
  fallback: Certificate;
  /** Throws if a certificate can't be used. */
  checkCertificate(certificate: Certificate): void;
}

export interface Compiled {
  entries: Entry[];
  /** Warnings per Ingress, to be recorded as events. */
  problems: Map<Ingress, string[]>;
}

const ACME_CHALLENGE = "/.well-known/acme-challenge";
const NOT_FOUND = { code: 404, body: "default backend - 404" };

/** Compiles Ingresses into the routes of the HTTP and HTTPS ports. */
export function compileIngresses(input: CompileInput): Compiled {
  const problems = new Map<Ingress, string[]>();
  const routes = new HostTable<Route[]>("one");
  const last = new HostTable<Route[]>("one");
  const sorted = [...input.ingresses].sort(comparePrecedence);
  const warn = (ingress: Ingress) => (problem: string) => {
    const known = problems.get(ingress);
    if (known) {
      known.push(problem);
    } else {
      problems.set(ingress, [problem]);
    }
  };
  const certificates = compileCertificates(input, sorted, warn);

  const read = sorted.map((ingress) => {
    const { settings, problems: found } = readAnnotations(ingress.metadata.annotations);
    for (const problem of found) warn(ingress)(problem);
    return {
      ingress,
      settings,
      rules: new RuleBuilder(ingress, settings, input.sources, warn(ingress)),
    };
  });
  for (const { ingress, settings, rules } of read) {
    if (settings.canary.enabled) continue;
    const hosts = new Set<string>();
    for (const { host = "", http } of ingress.spec?.rules ?? []) {
      for (const name of [host, ...settings.aliases]) {
        hosts.add(name);
        const secured = name !== "" && certificates.find(name) !== input.fallback;
        const site = routes.at(name, () => []);
        if (settings.appRoot) site.push(rules.appRoot(settings.appRoot));
        for (const { path = "/", pathType, backend } of http?.paths ?? []) {
          const match = pathMatch(path || "/", pathType, settings, warn(ingress));
          const httpsOnly =
            settings.forceSslRedirect ||
            (secured && settings.sslRedirect && !path.startsWith(ACME_CHALLENGE));
          if (match) site.push({ match: { path: match }, rule: rules.build(backend, httpsOnly) });
        }
      }
    }
    const { defaultBackend } = ingress.spec ?? {};
    if (!defaultBackend) continue;
    for (const name of hosts.size > 0 ? hosts : [""]) {
      last
        .at(name, () => [])
        .push({
          match: { path: { kind: "prefix", value: "/" } },
          rule: rules.build(defaultBackend, settings.forceSslRedirect),
        });
    }
  }
  const known = new Set([...routes.entries()].map(([name]) => name));
  for (const { ingress, settings, rules } of read) {
    if (!settings.fromToWww) continue;
    for (const { host } of ingress.spec?.rules ?? []) {
      const other = host?.startsWith("www.") ? host.slice("www.".length) : `www.${host}`;
      if (host && !host.startsWith("*") && !known.has(other)) {
        routes.at(other, () => [rules.toHost(host)]);
      }
    }
  }
  for (const { ingress, settings, rules } of read) {
    if (settings.canary.enabled) addCanary(ingress, settings, rules, routes, warn(ingress));
  }

  const all = new HostTable<readonly Route[]>("one");
  for (const host of new Set([...routes.entries(), ...last.entries()].map(([name]) => name))) {
    all.at(host, () => sortRoutes([...routes.at(host, () => []), ...last.at(host, () => [])]));
  }
  const listeners = new HostTable<{ routes: typeof all }>("one");
  listeners.at("", () => ({ routes: all }));
  const common = { listeners, notFound: NOT_FOUND };
  return {
    entries: [
      { ...common, port: input.ports.http, publicPort: 80, certificates: undefined },
      { ...common, port: input.ports.https, publicPort: 443, certificates },
    ],
    problems,
  };
}

type Warn = (problem: string) => void;

function compileCertificates(
  input: CompileInput,
  ingresses: readonly Ingress[],
  warn: (ingress: Ingress) => Warn,
): HostTable<Certificate> {
  const certificates = new HostTable<Certificate>("one");
  certificates.at("", () => input.fallback);

  for (const ingress of ingresses) {
    for (const { hosts, secretName } of ingress.spec?.tls ?? []) {
      const names = hosts?.length
        ? hosts
        : (ingress.spec?.rules ?? [])
            .map(({ host }) => host)
            .filter((host) => typeof host === "string");
      // A copy has a different identity from `input.fallback`, which marks this host as using TLS
      // even if its certificate is missing.
      let certificate: Certificate = { ...input.fallback };
      if (secretName) {
        const key = `${ingress.metadata.namespace}/${secretName}`;
        const secret = input.sources.secret(key);
        try {
          certificate = getCertificate(secret, input.checkCertificate);
        } catch (error) {
          if (!(error instanceof SourceError)) throw error;
          warn(ingress)(
            `secret "${key}" for TLS: ${error.message}; a self-signed certificate is used instead`,
          );
        }
      }
      for (const name of names) certificates.at(name, () => certificate);
    }
  }

  return certificates;
}

function pathMatch(
  path: string,
  pathType: string,
  settings: Settings,
  warn: Warn,
): PathMatch | undefined {
  // As in ingress-nginx, rewriting turns the paths into patterns.
  if (!settings.useRegex && settings.rewriteTarget === undefined) {
    return { kind: pathType === "Exact" ? "exact" : "prefix", value: path };
  }
  try {
    return {
      kind: "regex",
      value: path,
      pattern: new Pattern(`(?i)^${path}${pathType === "Exact" ? "$" : ""}`),
    };
  } catch (error) {
    warn(`path "${path}" is not a valid regular expression: ${(error as Error).message}`);
    return undefined;
  }
}

/** Adds a canary backend to the routes of other Ingresses with the same host and path. */
function addCanary(
  ingress: Ingress,
  settings: Settings,
  rules: RuleBuilder,
  routes: HostTable<Route[]>,
  warn: Warn,
): void {
  const { header, cookie, weight, total } = settings.canary;
  for (const { host = "", http } of ingress.spec?.rules ?? []) {
    for (const { path = "/", backend } of http?.paths ?? []) {
      const main = routes
        .at(host, () => [])
        .filter(({ match }) => match.path.value === (path || "/"));
      if (main.length === 0) {
        warn(`canary: no other Ingress has the path "${path}" of the host "${host}"`);
      }
      const canary = {
        header,
        cookie,
        probability: weight / total,
        backend: rules.backend(backend),
      };
      for (const route of main) {
        route.rule = { ...route.rule, canaries: [...(route.rule.canaries ?? []), canary] };
      }
    }
  }
}

/** Builds the rules of one Ingress. */
class RuleBuilder {
  private readonly ingress: Ingress;
  private readonly settings: Settings;
  private readonly sources: Sources;
  private readonly warn: Warn;
  private readonly common: Omit<Rule, "backends">;

  constructor(ingress: Ingress, settings: Settings, sources: Sources, warn: Warn) {
    this.ingress = ingress;
    this.settings = settings;
    this.sources = sources;
    this.warn = warn;

    const { metadata } = ingress;
    const basicAuth = this.basicAuth();
    const { enabled, ...cors } = settings.cors;
    const { rewriteTarget, upstreamHost, forwardedPrefix, denyAll: closed } = settings;

    this.common = {
      owner: `Ingress ${metadata.namespace}/${metadata.name}`,
      logged: settings.logged,
      denyAll: closed === undefined ? undefined : { code: 503, reason: closed },
      allow: settings.allow,
      deny: settings.deny,
      connections: settings.rate.open
        ? { max: settings.rate.open, exempt: settings.rate.exempt }
        : undefined,
      rates: parseRateLimits(settings),
      cors: enabled ? cors : undefined,
      basicAuth,
      externalAuth: settings.externalAuth,
      redirect: settings.redirect,
      requestHeaders: forwardedPrefix
        ? { set: [["X-Forwarded-Prefix", forwardedPrefix]] }
        : undefined,
      rewrite: {
        host: upstreamHost,
        path: rewriteTarget === undefined ? undefined : { kind: "template", value: rewriteTarget },
      },
      affinity: parseAffinity(settings),
      bandwidth: settings.bandwidth.perSecondBytes > 0 ? settings.bandwidth : undefined,
      noTargetCode: 503,
      limits: settings.limits,
    };
  }

  build(backend: IngressBackend, httpsOnly: boolean): Rule {
    const defaultBackend = parseDefaultBackend(
      this.ingress,
      this.settings,
      backend,
      this.sources,
      this.warn,
    );
    return { ...this.common, httpsOnly, defaultBackend, backends: [this.backend(backend)] };
  }

  /** Returns the route that redirects "/" to the app root. */
  appRoot(location: string): Route {
    return {
      match: { path: { kind: "exact", value: "/" } },
      rule: { ...this.common, redirect: { code: 302, location }, backends: [] },
    };
  }

  /** Returns the route that redirects an alternate host to the Ingress's host. */
  toHost(host: string): Route {
    return {
      match: { path: { kind: "prefix", value: "/" } },
      rule: { ...this.common, redirect: { code: 308, host }, backends: [] },
    };
  }

  backend({ service, resource }: IngressBackend): Backend {
    if (!service) {
      this.warn(`backends of the kind ${resource?.kind} are not supported`);
      return { weight: 1, target: undefined };
    }
    const key = `${this.ingress.metadata.namespace}/${service.name}`;
    try {
      return { weight: 1, target: resolveTarget(this.sources, key, service.port, this.protocol()) };
    } catch (error) {
      if (!(error instanceof SourceError)) throw error;
      this.warn(error.message);
      return { weight: 1, target: undefined };
    }
  }

  /**
   * Returns the backend protocol that the annotations choose. If it is undefined, the appProtocol
   * of the Service's port is used.
   */
  private protocol() {
    return this.settings.protocol === "http" ? undefined : this.settings.protocol;
  }

  /**
   * Reads the users from the Secret. Fails closed if it is missing, so that a typo doesn't expose
   * the pods.
   */
  private basicAuth(): BasicAuth | undefined {
    const { type, secret: name = "", isMap, realm } = this.settings.auth;
    if (type !== "basic") return undefined;

    const key = name.includes("/") ? name : `${this.ingress.metadata.namespace}/${name}`;
    const users = new Map<string, string>();
    const secret = this.sources.secret(key);
    if (!key.startsWith(`${this.ingress.metadata.namespace}/`)) {
      this.warn(`secret "${key}" with the users is in another namespace, so nobody can log in`);
      return { realm, users };
    }

    const text = secret && !isMap ? decodeSecret(secret, "auth") : undefined;
    if (!secret || (!isMap && text === undefined)) {
      this.warn(
        `secret "${key}" with the users ${secret ? 'has no key "auth"' : "does not exist"}, so nobody can log in`,
      );
      return { realm, users };
    }

    const lines =
      text?.split("\n") ??
      Object.keys(secret.data ?? {}).map((user) => `${user}:${decodeSecret(secret, user)}`);
    for (const line of lines) {
      const [user = "", hash = ""] = line.trim().split(":");
      if (user === "" || user.startsWith("#")) continue;
      if (isSupportedHash(hash)) {
        users.set(user, hash);
      } else {
        this.warn(
          `secret "${key}": the password of "${user}" has an unsupported hash format; generate it with: htpasswd -nB ${user}`,
        );
      }
    }
    return { realm, users };
  }
}
