/**
 * Returns the nameservers in a resolv.conf as "host:port".
 * @param except this server's own addresses, which would cause a forwarding loop
 */
export function parseNameServers(text: string, except: readonly string[] = []): string[] {
  return text
    .split("\n")
    .map((line) => /^\s*nameserver\s+([^\s#;]+)/.exec(line)?.[1])
    .filter((ip): ip is string => ip !== undefined && !except.includes(ip))
    .map((server) => withPort(server));
}

/** Adds the port to an address without one: "8.8.8.8" becomes "8.8.8.8:53". */
export function withPort(server: string, port = 53): string {
  if (server.startsWith("[")) return /\]:\d+$/.test(server) ? server : `${server}:${port}`;
  const colons = server.split(":").length - 1;
  if (colons > 1) return `[${server}]:${port}`;
  return colons === 1 ? server : `${server}:${port}`;
}

export function splitServer(server: string): { host: string; port: number } {
  const at = server.lastIndexOf(":");
  return { host: server.slice(0, at).replace(/^\[|\]$/g, ""), port: Number(server.slice(at + 1)) };
}
