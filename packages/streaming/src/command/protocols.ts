/**
 * Versions of the remote command protocol, newest first. v5 can half-close a WebSocket stream. v4
 * reports the result as a Status, while earlier versions only send an error string. v3 added
 * terminal resizing. v1 is the default if a client names none.
 */
export const COMMAND_PROTOCOLS = [
  "v5.channel.k8s.io",
  "v4.channel.k8s.io",
  "v3.channel.k8s.io",
  "v2.channel.k8s.io",
  "channel.k8s.io",
] as const;

export const supportsStatus = (protocol: string): boolean => /^v[45]\./.test(protocol);
export const supportsResize = (protocol: string): boolean => /^v[345]\./.test(protocol);

/**
 * Returns the last message of the error stream. Old clients get an empty one if the command has
 * succeeded.
 */
export function encodeOutcome(
  protocol: string,
  status: { status?: string; message?: string },
): Buffer {
  if (supportsStatus(protocol)) return Buffer.from(JSON.stringify(status));
  return Buffer.from(status.status === "Success" ? "" : (status.message ?? "failed"));
}
