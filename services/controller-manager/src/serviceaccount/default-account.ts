import { isAlreadyExists, Namespaces, type ServiceAccount, ServiceAccounts } from "@flotilla/api";
import { selfKey } from "@flotilla/controller";
import { type Needs, startReconciler } from "../context.ts";

const NAME = "default";

/** Creates the service account "default" in each namespace. */
export function startServiceAccountController(context: Needs<"client" | "informers">): void {
  const { client, informers } = context;
  const namespaces = informers.informer(Namespaces);
  const accounts = informers.informer(ServiceAccounts);
  const controller = startReconciler(context, [namespaces, accounts], {
    name: "serviceaccount",
    reconcile: async (name) => {
      const namespace = namespaces.lister.get(name);
      if (!namespace || namespace.metadata.deletionTimestamp || accounts.lister.get(NAME, name)) {
        return;
      }
      await client
        .create(ServiceAccounts, { metadata: { name: NAME, namespace: name } } as ServiceAccount)
        .catch((error) => {
          if (!isAlreadyExists(error)) throw error;
        });
    },
  });
  controller.watch(namespaces, selfKey);
  controller.watch(accounts, ({ metadata }) => metadata.namespace, { on: ["delete"] });
}
