import { parseNameServers, withPort } from "../resolv-conf.ts";
import { type Hosts, readHosts } from "./hosts.ts";
import { isWithin, normalize } from "./names.ts";
import { CorefileError, type Directive, parseCorefile } from "./parse.ts";
import { type Rewrite, readRewrite } from "./rewrite.ts";
import { readTemplate, type Template } from "./template.ts";
import { readZoneFile, type ZoneFile } from "./zone-file.ts";

/** The configuration of a server block. Plugins run in the order of these fields, as in CoreDNS. */
export interface ServerSettings {
  zones: string[];
  /** The names of the supported plugins that the block enables. */
  plugins: string[];
  log: boolean;
  shuffle: boolean;
  rewrites: Rewrite[];
  templates: Template[];
  hosts: Hosts | undefined;
  kubernetes: { domain: string; ttlSeconds: number; pods: boolean } | undefined;
  files: ZoneFile[];
  forwards: ForwardSettings[];
}

export interface ForwardSettings {
  from: string;
  except: string[];
  servers: string[];
  policy: "random" | "round_robin" | "sequential";
  forceTcp: boolean;
  /** Server name to verify for DNS over TLS. */
  tlsName?: string;
  maxConcurrent: number;
  cache: CacheSettings;
}

/**
 * Maximum cache TTLs for positive and negative responses. Both are 0 if the server block has no
 * cache.
 */
export interface CacheSettings {
  successSeconds: number;
  denialSeconds: number;
}

export interface CorefileContext {
  readFile(path: string): string;
  /** The ConfigMap's files by name, for `import`. */
  files?: Readonly<Record<string, string>>;
  /** The nameservers that `forward . /etc/resolv.conf` expands to. */
  systemServers: readonly string[];
}

/** Plugins that are no-ops here, because their behavior is built in or configured by a flag. */
const BUILT_IN = ["errors", "health", "ready", "prometheus", "reload", "loop"];
const DEFAULT_TTL_SECONDS = 5;
const CACHE_SECONDS = 3600;
const DENIAL_SECONDS = 1800;
const MAX_CONCURRENT = 1000;

/**
 * Parses a Corefile into settings. `unsupported` lists the ignored directives.
 * @throws CorefileError if the file is invalid
 */
export function readCorefile(
  text: string,
  context: CorefileContext,
): { servers: ServerSettings[]; unsupported: string[] } {
  const unsupported: string[] = [];
  const servers = parseCorefile(text, context.files).map(({ addresses, directives }) => {
    const zones = addresses.map((address) => {
      const [, scheme, zone = "", port] = /^(?:(\w+):\/\/)?([^:]*)(?::(\d+))?$/.exec(address) ?? [];
      if (scheme && scheme !== "dns") unsupported.push(`${scheme}:// in "${address}"`);
      if (port && port !== "53") unsupported.push(`port ${port} in "${address}"`);
      return normalize(zone);
    });
    return readServer(zones, directives, context, (what) => unsupported.push(what));
  });
  if (servers.length === 0) throw new CorefileError(1, "there is no server block");
  return { servers, unsupported: [...new Set(unsupported)] };
}

function readServer(
  zones: string[],
  directives: Directive[],
  context: CorefileContext,
  reportUnsupported: (what: string) => void,
): ServerSettings {
  const named = (name: string) => directives.filter((directive) => directive.name === name);
  const [hosts] = named("hosts");
  const [kubernetes] = named("kubernetes");
  const settings = kubernetes && readKubernetes(kubernetes, zones, reportUnsupported);
  const cache = parseCacheSettings(named("cache")[0], settings?.domain, reportUnsupported);

  const known = [
    ...BUILT_IN,
    "log",
    "loadbalance",
    "cache",
    "rewrite",
    "template",
    "hosts",
    "kubernetes",
    "file",
    "forward",
  ];
  for (const { name } of directives) if (!known.includes(name)) reportUnsupported(`plugin ${name}`);

  return {
    zones,
    plugins: known.filter((name) => named(name).length > 0),
    log: named("log").length > 0,
    shuffle: named("loadbalance").length > 0,
    rewrites: named("rewrite")
      .map((directive) => {
        const rule = readRewrite(directive);
        if (!rule) reportUnsupported(`rewrite ${directive.args[0] ?? ""}`);
        return rule;
      })
      .filter((rule) => rule !== undefined),
    templates: named("template").map((directive) => readTemplate(directive, zones)),
    hosts: hosts && readHosts(hosts, zones, context.readFile),
    kubernetes: settings,
    files: named("file").map((directive) =>
      readZoneFile(directive, zones, context.readFile, reportUnsupported),
    ),
    forwards: named("forward").flatMap((directive) =>
      readForward(directive, cache, context, reportUnsupported),
    ),
  };
}

/**
 * Parses the settings of the `cache` plugin.
 * @param domain the cluster's domain, whose names are never in the cache
 */
function parseCacheSettings(
  directive: Directive | undefined,
  domain: string | undefined,
  reportUnsupported: (what: string) => void,
): CacheSettings {
  if (!directive) return { successSeconds: 0, denialSeconds: 0 };
  const both = Number(directive.args[0]);
  const cache = { successSeconds: both || CACHE_SECONDS, denialSeconds: both || DENIAL_SECONDS };
  for (const { name, args } of directive.block) {
    // The first number is the cache's size, which is fixed here.
    if (name === "success") {
      cache.successSeconds = Number(args[1]) || cache.successSeconds;
    } else if (name === "denial") {
      cache.denialSeconds = Number(args[1]) || cache.denialSeconds;
    } else if (name === "disable" && args.length === 1 && args[0] === "success") {
      cache.successSeconds = 0;
    } else if (name === "disable" && args.length === 1 && args[0] === "denial") {
      cache.denialSeconds = 0;
    } else if (
      name !== "disable" ||
      args.slice(1).some((zone) => domain === undefined || !isWithin(normalize(zone), domain))
    ) {
      reportUnsupported(`cache ${name}`);
    }
  }
  return cache;
}

function readKubernetes(
  { args, block, line }: Directive,
  zones: string[],
  reportUnsupported: (what: string) => void,
): NonNullable<ServerSettings["kubernetes"]> {
  const [domain] = (args.length > 0 ? args.map(normalize) : zones).filter(
    (zone) => !zone.endsWith("arpa"),
  );
  if (!domain) throw new CorefileError(line, "kubernetes needs a zone");
  const settings = { domain, ttlSeconds: DEFAULT_TTL_SECONDS, pods: false };
  for (const { name, args } of block) {
    if (name === "ttl") {
      settings.ttlSeconds = Number(args[0]);
    } else if (name === "pods") {
      settings.pods = args[0] !== "disabled";
      if (args[0] === "verified") {
        reportUnsupported("kubernetes pods verified (pods insecure is used)");
      }
    } else if (name !== "fallthrough") {
      reportUnsupported(`kubernetes ${name}`);
    }
  }
  if (!(settings.ttlSeconds >= 0 && settings.ttlSeconds <= 3600)) {
    throw new CorefileError(line, "kubernetes: ttl must be from 0 to 3600");
  }
  return settings;
}

function readForward(
  { args, block, line }: Directive,
  cache: CacheSettings,
  context: CorefileContext,
  reportUnsupported: (what: string) => void,
): ForwardSettings[] {
  const [from, ...to] = args;
  if (from === undefined || to.length === 0) {
    throw new CorefileError(line, "forward needs a zone and servers");
  }

  const servers = to.flatMap((server) => {
    if (server === "/etc/resolv.conf") return context.systemServers;
    if (server.startsWith("/")) return parseNameServers(context.readFile(server));
    if (server.startsWith("tls://")) {
      return [`tls://${withPort(server.slice("tls://".length), 853)}`];
    }
    if (/^(https|grpc):\/\//.test(server)) {
      reportUnsupported(`forward to ${server}`);
    } else {
      return [withPort(server.replace(/^dns:\/\//, ""))];
    }
    return [];
  });

  const settings: ForwardSettings = {
    from: normalize(from),
    except: [],
    servers,
    policy: "random",
    forceTcp: false,
    maxConcurrent: MAX_CONCURRENT,
    cache,
  };
  for (const { name, args } of block) {
    if (name === "except") {
      settings.except.push(...args.map(normalize));
    } else if (name === "force_tcp") {
      settings.forceTcp = true;
    } else if (name === "tls_servername" && args[0]) {
      settings.tlsName = args[0];
    } else if (name === "policy" && /^(random|round_robin|sequential)$/.test(args[0] ?? "")) {
      settings.policy = args[0] as ForwardSettings["policy"];
    } else if (name === "max_concurrent") {
      settings.maxConcurrent = Number(args[0]) || MAX_CONCURRENT;
    } else if (name !== "prefer_udp") {
      reportUnsupported(`forward ${name}`);
    }
  }
  return [settings];
}

/** Returns the server block for a name: the one with the longest zone that contains it. */
export function serverFor<S extends { zones: string[] }>(
  servers: readonly S[],
  name: string,
): S | undefined {
  let best: { server: S; length: number } | undefined;
  for (const server of servers) {
    for (const zone of server.zones) {
      if (
        isWithin(name, zone) &&
        zone.length >= (best?.length ?? -1) &&
        zone.length !== best?.length
      ) {
        best = { server, length: zone.length };
      }
    }
  }
  return best?.server;
}
