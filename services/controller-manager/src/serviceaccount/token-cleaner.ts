import { isNotFound, Secrets } from "@flotilla/api";
import { splitKey } from "@flotilla/client";
import { selfKey } from "@flotilla/controller";
import { type Needs, startReconciler } from "../context.ts";
import { expiresInMs, TOKEN_NAMESPACE, TOKEN_TYPE } from "./bootstrap-tokens.ts";

/** Deletes bootstrap tokens when they expire. */
export function startTokenCleaner(context: Needs<"client" | "informers">): void {
  const { client, clock, informers, log } = context;
  const secrets = informers.informer(Secrets);

  const controller = startReconciler(context, [secrets], {
    name: "token_cleaner",
    reconcile: async (key) => {
      const { name, namespace } = splitKey(key);
      const secret = secrets.lister.get(name, namespace);
      const leftMs = secret && expiresInMs(secret, clock.now());
      if (!secret || leftMs === undefined) return undefined;
      if (leftMs > 0) return { requeueAfterMs: leftMs };

      log.info("bootstrap token has expired", { secret: key });
      await client
        .delete(Secrets, name, { namespace, preconditions: { uid: secret.metadata.uid } })
        .catch((error) => {
          if (!isNotFound(error)) throw error;
        });
      return undefined;
    },
  });

  controller.watch(secrets, (secret) =>
    secret.type === TOKEN_TYPE && secret.metadata.namespace === TOKEN_NAMESPACE
      ? selfKey(secret)
      : undefined,
  );
}
