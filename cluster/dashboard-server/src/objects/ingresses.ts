import { type Ingress, Ingresses } from "@flotilla/api";
import { browserHost } from "@flotilla/cluster-spec/service-proxy/index.ts";
import type { Sources } from "../collector.ts";
import type { ObjectView } from "./view.ts";

export const ingresses = ({ live }: Sources): ObjectView<Ingress> => ({
  type: Ingresses,
  getKey: ({ metadata: { namespace, name } }) => `ingress/${namespace}/${name}`,
  set({ metadata: { namespace, name }, spec }) {
    const hosts = [
      ...(spec?.defaultBackend ? [""] : []),
      ...(spec?.rules ?? []).map(({ host }) => host ?? ""),
    ];
    live.set(`ingress/${namespace}/${name}`, {
      hosts: [...new Set(hosts)]
        .map((host) => browserHost(host))
        .filter((host) => host !== undefined),
    });
  },
  delete: (namespace, name) => live.delete(`ingress/${namespace}/${name}`),
});
