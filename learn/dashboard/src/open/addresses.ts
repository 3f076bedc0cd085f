import { type Key, listEntries, type Table } from "@flotilla/recording";

/** A Service or Ingress and its URL. */
export interface Served {
  key: Key<"service"> | Key<"ingress">;
  url: string;
}

/** Returns the URLs of a Service or Ingress. Empty while the cluster's proxy port is closed. */
export function getUrls(key: Key, table: Table): string[] {
  const port = [...listEntries(table, "cluster")][0]?.[1].servicesPort;
  const entry = table.get(key);
  return port && entry && "hosts" in entry
    ? (entry.hosts ?? []).map((host) => `http://${host}:${port}/`)
    : [];
}

/** Lists Ingress hosts, then Services with their main port. Omits system objects. */
export function servedIn(table: Table): Served[] {
  const keys = [...listEntries(table, "ingress"), ...listEntries(table, "service")].map(
    ([key]) => key,
  );
  return keys
    .filter((key) => !/^\w+\/(kube-|default\/kubernetes$)/.test(key))
    .flatMap((key) => {
      const urls = getUrls(key, table);
      return (key.startsWith("ingress/") ? urls : urls.slice(0, 1)).map((url) => ({ key, url }));
    });
}
