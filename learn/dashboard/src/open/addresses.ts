import { entriesOf, type Key, type Table } from "@flotilla/recording";

/** Something that the cluster serves, and where browsers find it. */
export interface Served {
  key: Key<"service"> | Key<"ingress">;
  url: string;
}

/** Returns where browsers find a Service or an Ingress. There are no addresses while the cluster's port for this is closed. */
export function urlsOf(key: Key, table: Table): string[] {
  const port = [...entriesOf(table, "cluster")][0]?.[1].servicesPort;
  const entry = table.get(key);
  return port && entry && "hosts" in entry ? (entry.hosts ?? []).map((host) => `http://${host}:${port}/`) : [];
}

/** Lists the hosts of Ingresses, then Services with their main port. Those of the cluster itself are left out. */
export function servedIn(table: Table): Served[] {
  const keys = [...entriesOf(table, "ingress"), ...entriesOf(table, "service")].map(([key]) => key);
  return keys
    .filter((key) => !/^\w+\/(kube-|default\/kubernetes$)/.test(key))
    .flatMap((key) => {
      const urls = urlsOf(key, table);
      return (key.startsWith("ingress/") ? urls : urls.slice(0, 1)).map((url) => ({ key, url }));
    });
}
