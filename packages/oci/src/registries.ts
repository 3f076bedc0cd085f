import { readFileSync } from "node:fs";
import { decodeShape, unlessErrorCode } from "@flotilla/base";
import { parse, YAMLParseError } from "yaml";
import { credentialsFromHelper } from "./credential-helper.ts";
import {
  type Credentials,
  type DockerAuth,
  matchingAuths,
  toCredentials,
} from "./docker-config.ts";
import { ImageError } from "./errors.ts";
import { parseImageReference } from "./reference.ts";

/** An address at which an image may be found. The addresses are tried one after another. */
export interface Endpoint {
  /** Scheme, host, port, and for some mirrors a path. */
  url: string;
  /**
   * Whether this is a mirror. A mirror gets the upstream registry's name, but never its
   * credentials.
   */
  mirror: boolean;
  /** Regular expressions for the names of repositories, and what replaces them at this mirror. */
  rewrites?: Record<string, string>;
  credentials: Credentials | undefined;
  tls: TlsOptions;
}

export interface TlsOptions {
  insecure_skip_verify?: boolean;
  ca_file?: string;
  cert_file?: string;
  key_file?: string;
}

/** The contents of the file `registries.yaml`, whose format comes from k3s. */
export interface RegistriesConfig {
  mirrors: Record<string, { endpoint?: string[]; rewrite?: Record<string, string> }>;
  configs: Record<string, { auth?: RegistryAuth; tls?: TlsOptions }>;
}

interface RegistryAuth {
  username?: string;
  password?: string;
  auth?: string;
  identity_token?: string;
}

const LOGIN = { username: "string", password: "string", auth: "string" } as const;

const REGISTRIES = {
  mirrors: { "*": { endpoint: ["string"], rewrite: { "*": "string" } } },
  configs: {
    "*": {
      auth: { ...LOGIN, identity_token: "string" },
      tls: {
        insecure_skip_verify: "boolean",
        ca_file: "string",
        cert_file: "string",
        key_file: "string",
      },
    },
  },
} as const;

export function parseRegistries(text: string): RegistriesConfig {
  const json = decodeShape<Partial<RegistriesConfig>>(parseYaml(text) ?? {}, REGISTRIES);
  onlyFields(json, "", ["mirrors", "configs"]);
  for (const [name, config] of Object.entries(json.configs ?? {})) {
    onlyFields(config, ` in configs.${name}`, ["auth", "tls"]);
  }
  for (const [name, mirror] of Object.entries(json.mirrors ?? {})) {
    onlyFields(mirror, ` in mirrors.${name}`, ["endpoint", "rewrite"]);
    // The SyntaxError says what is wrong with the pattern.
    for (const pattern of Object.keys(mirror?.rewrite ?? {})) new RegExp(pattern);
    const wrong = (mirror?.endpoint ?? []).find(
      (url) => !/^https?:\/\/[^/]/.test(withScheme(url)) || !URL.canParse(withScheme(url)),
    );
    if (wrong !== undefined) {
      throw new Error(
        `mirrors.${name}.endpoint: "${wrong}" is not a URL such as https://mirror.example`,
      );
    }
  }
  return { mirrors: json.mirrors ?? {}, configs: json.configs ?? {} };
}

function parseYaml(text: string): unknown {
  try {
    return parse(text, { logLevel: "error" });
  } catch (error) {
    // The library reports the other two problems with the engine's errors.
    const isSyntax = error instanceof YAMLParseError && error.code !== "RESOURCE_EXHAUSTION";
    const problem = isSyntax ? error.message : "it is nested too deeply, or has invalid aliases";
    throw new Error(problem, { cause: error });
  }
}

/** Rejects unknown fields, because an ignored setting would only be noticed at the next pull. */
function onlyFields(given: object | null, where: string, fields: readonly string[]): void {
  const unknown = Object.keys(given ?? {}).find((key) => !fields.includes(key));
  if (unknown) {
    throw new Error(`unknown field "${unknown}"${where}; there are ${fields.join(" and ")}`);
  }
}

/**
 * Returns the name that a repository has at an endpoint. Only the first rule that matches applies.
 */
export function repositoryAt({ rewrites = {} }: Endpoint, repository: string): string {
  const [pattern, replacement] =
    Object.entries(rewrites).find(([text]) => new RegExp(text).test(repository)) ?? [];
  // Go writes groups as $1 or ${1}.
  return pattern === undefined || replacement === undefined
    ? repository
    : repository.replace(new RegExp(pattern, "g"), replacement.replaceAll(/\$\{(\d+)\}/g, "$$$1"));
}

const isLocal = (host: string): boolean =>
  /^(localhost|127\.\d+\.\d+\.\d+|\[::1\])(:\d+)?$/.test(host);

/** Adds "https://" to an endpoint without a scheme, as k3s does. */
const withScheme = (endpoint: string): string =>
  endpoint.includes("://") ? endpoint : `https://${endpoint}`;

/**
 * Returns the endpoints of a registry's mirrors, then its own. A registry on localhost is also
 * tried with plain HTTP, as Docker does.
 */
export function getEndpoints(
  registry: string,
  config: RegistriesConfig,
  registryCredentials: Credentials | undefined,
): Endpoint[] {
  const { endpoint: addresses = [], rewrite } =
    config.mirrors[registry] ?? config.mirrors["*"] ?? {};
  const mirrors = addresses.map(withScheme);
  const host = registry === "docker.io" ? "registry-1.docker.io" : registry;
  const registryUrls = isLocal(host) ? [`https://${host}`, `http://${host}`] : [`https://${host}`];

  const endpoint = (url: string, mirror: boolean): Endpoint => {
    const known =
      config.configs[new URL(url).host] ??
      (mirror ? undefined : config.configs[registry]) ??
      config.configs["*"];
    const { identity_token, ...auth } = known?.auth ?? {};
    const configured = known?.auth && toCredentials({ ...auth, identitytoken: identity_token });
    const credentials = (mirror ? undefined : registryCredentials) ?? configured;
    return {
      url: url.replace(/\/+$/, ""),
      mirror,
      ...(mirror && rewrite ? { rewrites: rewrite } : {}),
      credentials,
      tls: known?.tls ?? {},
    };
  };

  const named = new Set(mirrors.map((url) => new URL(url).host));
  return [
    // A registry may be configured as its own mirror, to say that it uses plain HTTP
    // ("http://registry.example:5000").
    ...mirrors.map((url) => endpoint(url, new URL(url).host !== host)),
    ...registryUrls.filter(() => !named.has(host)).map((url) => endpoint(url, false)),
  ];
}

/**
 * Reads the registries' configuration. This happens at each pull, so a change needs no restart. A
 * missing file counts as empty.
 * @throws ImageError if it is malformed
 */
export function readRegistries(file: string): RegistriesConfig {
  const text = readIfExists(file);
  try {
    return parseRegistries(text ?? "");
  } catch (error) {
    throw new ImageError("invalid", `${file}: ${(error as Error).message}`, { cause: error });
  }
}

interface DockerConfig {
  auths?: Record<string, DockerAuth>;
  /** The credential helper of each registry, and the one for all others. */
  credHelpers?: Record<string, string>;
  credsStore?: string;
}

const DOCKER_CONFIG = {
  auths: { "*": { ...LOGIN, identitytoken: "string", registrytoken: "string" } },
  credHelpers: { "*": "string" },
  credsStore: "string",
} as const;

/** The key under which Docker stores Docker Hub credentials. */
const DOCKER_HUB = "https://index.docker.io/v1/";

/**
 * Returns the user's credentials for an image from Docker's config.json, where `docker login`
 * writes them, or from the credential helpers that are named there. Returns undefined if there are
 * none.
 */
export async function dockerCredentials(
  file: string,
  image: string,
): Promise<Credentials | undefined> {
  let config: DockerConfig;
  try {
    config = decodeShape(JSON.parse(readIfExists(file) ?? "{}"), DOCKER_CONFIG);
  } catch {
    // The file is malformed or unreadable, so the pull is tried without credentials.
    return undefined;
  }
  const registry = parseImageReference(image)?.registry ?? "";
  const server = registry === "docker.io" ? DOCKER_HUB : registry;
  const helper =
    config.credHelpers?.[server] ?? config.credHelpers?.[registry] ?? config.credsStore;
  return (
    (helper && (await credentialsFromHelper(helper, server))) ||
    matchingAuths(image, Object.entries(config.auths ?? {}))[0]?.credentials
  );
}

function readIfExists(file: string): string | undefined {
  return file
    ? unlessErrorCode(["ENOENT", "ENOTDIR"], () => readFileSync(file, "utf8"))
    : undefined;
}
