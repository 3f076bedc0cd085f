import { readFile } from "node:fs/promises";
import { FlagError, type FlagSpecs, type Flags } from "@flotilla/process";
import type { AuthenticationSettings } from "../authn/jwt/create.ts";
import { ALGORITHMS } from "../authn/jwt/issuer.ts";

/**
 * Flags for tokens of OpenID Connect issuers and for anonymous requests, with kube-apiserver's
 * names and defaults.
 */
export const AUTHENTICATION_FLAGS = {
  "anonymous-auth": { type: "bool", help: "Enables anonymous requests (default true)." },
  "authentication-config": {
    type: "string",
    isFile: true,
    help: "File with an AuthenticationConfiguration: issuers whose tokens are accepted, and paths that need no credentials.",
  },
  "oidc-ca-file": {
    type: "string",
    isFile: true,
    help: "CA bundle for the OpenID issuer; default: the system's root CAs.",
  },
  "oidc-client-id": {
    type: "string",
    help: "The client ID for the OpenID Connect client, required with --oidc-issuer-url.",
  },
  "oidc-groups-claim": {
    type: "string",
    help: "The claim with the user's groups: a string or a list of strings.",
  },
  "oidc-groups-prefix": {
    type: "string",
    help: "Prefix of all groups, to prevent clashes with existing names.",
  },
  "oidc-issuer-url": {
    type: "string",
    help: "The URL of the OpenID issuer whose tokens are accepted. Only HTTPS.",
  },
  "oidc-required-claim": { type: "map", help: "Claims (key=value) that tokens must have." },
  "oidc-signing-algs": {
    type: "list",
    help: "Algorithms with which tokens may be signed (default RS256).",
  },
  "oidc-username-claim": {
    type: "string",
    help: "The claim to use as the user name (default sub).",
  },
  "oidc-username-prefix": {
    type: "string",
    help: "Prefix of all user names; default: the issuer's URL, except for the claim email. '-' means none.",
  },
} as const satisfies FlagSpecs;

type ParsedFlags = Flags<typeof AUTHENTICATION_FLAGS>;

/**
 * Reads the authentication settings from the flags.
 * @throws FlagError if flags contradict each other; Error that names a file if it can't be read
 */
export async function authenticationSettings(flags: ParsedFlags): Promise<AuthenticationSettings> {
  const path = flags["authentication-config"];
  const oidc = Object.entries(flags).some(
    ([name, value]) => name.startsWith("oidc-") && value !== undefined,
  );
  if (path !== undefined && oidc) {
    throw new FlagError("authentication-config file and oidc-* flags are mutually exclusive");
  }
  const file = path === undefined ? undefined : { path, text: await readFile(path, "utf8") };
  return {
    file,
    oidc: oidc ? await oidcSettings(flags) : undefined,
    anonymous: flags["anonymous-auth"],
  };
}

async function oidcSettings(flags: ParsedFlags): Promise<AuthenticationSettings["oidc"]> {
  const url = flags["oidc-issuer-url"];
  const client = flags["oidc-client-id"];
  if (!url || !client) {
    throw new FlagError(
      "oidc-issuer-url and oidc-client-id must be specified together when any oidc-* flags are set",
    );
  }

  const algorithms = flags["oidc-signing-algs"] ?? ["RS256"];
  const unknown = algorithms.find((name) => !ALGORITHMS.some((known) => known === name));
  if (unknown !== undefined) throw new FlagError(`oidc: unsupported signing alg: "${unknown}"`);

  const ca = flags["oidc-ca-file"];
  const claim = flags["oidc-username-claim"] ?? "sub";
  const groups = flags["oidc-groups-claim"];
  const required = Object.entries(flags["oidc-required-claim"] ?? {});

  const jwt = {
    issuer: {
      url,
      audiences: [client],
      ...(ca ? { certificateAuthority: await readFile(ca, "utf8") } : {}),
    },
    claimValidationRules: required.map(([name, requiredValue]) => ({ claim: name, requiredValue })),
    claimMappings: {
      username: { claim, prefix: usernamePrefix(flags["oidc-username-prefix"], claim, url) },
      ...(groups ? { groups: { claim: groups, prefix: flags["oidc-groups-prefix"] ?? "" } } : {}),
    },
  };
  return { document: { jwt: [jwt] }, algorithms };
}

/**
 * Returns the prefix of OIDC usernames. Email addresses are unique without a prefix. Other names
 * might collide with names from another issuer.
 */
function usernamePrefix(configured: string | undefined, claim: string, url: string): string {
  if (configured) return configured === "-" ? "" : configured;
  return claim === "email" ? "" : `${url}#`;
}
