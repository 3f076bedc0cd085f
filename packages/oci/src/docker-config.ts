import { parseImageReference } from "./reference.ts";

/** An entry of `auths` in Docker's config.json. */
export interface DockerAuth {
  username?: string;
  password?: string;
  /** base64 of "username:password" */
  auth?: string;
  identitytoken?: string;
  registrytoken?: string;
}

/** Registry credentials. A missing value is "". */
export interface Credentials {
  username: string;
  password: string;
  /** An OAuth2 refresh token. */
  identityToken: string;
  /** A bearer token that is sent as it is. */
  registryToken: string;
}

/** Returns the entries whose registry and path match an image, the most specific one first. */
export function matchingAuths(
  image: string,
  auths: readonly (readonly [server: string, auth: DockerAuth])[],
) {
  const reference = parseImageReference(image);
  if (!reference) return [];
  const target = `${reference.registry}/${reference.repository}`;
  return auths
    .map(([server, auth]) => ({ prefix: normalize(server), credentials: toCredentials(auth) }))
    .filter(({ prefix }) => target === prefix || target.startsWith(`${prefix}/`))
    .sort((a, b) => b.prefix.length - a.prefix.length);
}

function normalize(server: string): string {
  const plain = server.replace(/^https?:\/\//, "").replace(/\/(v1|v2)?\/?$/, "");
  return plain === "index.docker.io" || plain === "registry-1.docker.io" ? "docker.io" : plain;
}

export function toCredentials(auth: DockerAuth): Credentials {
  const [user = "", ...password] = auth.auth
    ? Buffer.from(auth.auth, "base64").toString("utf8").split(":")
    : [];
  return {
    username: auth.username ?? user,
    password: auth.password ?? password.join(":"),
    identityToken: auth.identitytoken ?? "",
    registryToken: auth.registrytoken ?? "",
  };
}
