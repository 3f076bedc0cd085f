import type { Secret } from "@flotilla/api";
import { type DockerAuth, matchingAuths } from "@flotilla/oci/docker-config.ts";
import type { AuthConfig } from "@flotilla/rpc/cri";

/**
 * Returns the credentials from pull secrets that match the image, the most specific first.
 * Malformed secrets are ignored.
 */
export function pullCredentials(image: string, secrets: readonly Secret[]): AuthConfig[] {
  // As upstream, this doesn't name the server. containerd would keep the credentials from a
  // registry's mirrors then.
  return matchingAuths(image, secrets.flatMap(dockerAuths)).map(({ credentials }) => ({
    ...credentials,
    auth: "",
    serverAddress: "",
  }));
}

function dockerAuths(secret: Secret): [string, DockerAuth][] {
  try {
    const data = secret.data ?? {};
    const text = data[".dockerconfigjson"] ?? data[".dockercfg"];
    if (!text) return [];
    const json = JSON.parse(Buffer.from(text, "base64").toString("utf8")) as Record<
      string,
      unknown
    >;
    return Object.entries(
      (data[".dockerconfigjson"] ? json["auths"] : json) as Record<string, DockerAuth>,
    );
  } catch {
    return []; // a malformed secret has no credentials, and the parser's error could quote them
  }
}
