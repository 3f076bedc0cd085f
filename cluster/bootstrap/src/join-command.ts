import type { ClientConfig } from "@flotilla/client";
import { caCertHash } from "@flotilla/pki";

/** The inputs of the join command. */
export interface JoinParams {
  access: Pick<ClientConfig, "server" | "tls">;
  token: string;
  /**
   * The key that decrypts the uploaded certificates. Set for the command that adds a control plane
   * node. Empty if the user copies the certificates manually.
   */
  certificateKey?: string;
}

/** Returns the arguments of the command that adds a host to the cluster. */
export function joinArguments({ access, token, certificateKey }: JoinParams): string[] {
  const endpoint = access.server.replace("https://", "");
  const plain = [
    "join",
    endpoint,
    "--token",
    token,
    "--discovery-token-ca-cert-hash",
    caCertHash(access.tls.ca ?? ""),
  ];
  if (certificateKey === undefined) return plain;
  return [
    ...plain,
    "--control-plane",
    ...(certificateKey ? ["--certificate-key", certificateKey] : []),
  ];
}

/** Returns the command on one line, for scripts. */
export const joinLine = (program: string, params: JoinParams): string =>
  [program, ...joinArguments(params)].join(" ");

/** Returns the command wrapped for a terminal, as `init` prints it. */
export function joinText(program: string, params: JoinParams): string {
  const [join, endpoint, ...rest] = joinArguments(params);
  const lines = [`${program} ${join} ${endpoint} ${rest[0]} ${rest[1]}`, `${rest[2]} ${rest[3]}`];
  if (rest.length > 4) lines.push(rest.slice(4).join(" "));
  return lines.join(" \\\n\t");
}
