import {
  ignoreNotFound,
  type Secret,
  Secrets,
  type ServiceAccount,
  ServiceAccounts,
  type Stored,
} from "@flotilla/api";
import { objectKey, splitKey } from "@flotilla/client";
import { keysInNamespace, selfKey } from "@flotilla/controller";
import { type Needs, startReconciler } from "../context.ts";
import { tolerateNotFound } from "../shared/tolerate-errors.ts";
import { signLegacyToken } from "./legacy-token.ts";

const TYPE = "kubernetes.io/service-account-token";
const NAME = "kubernetes.io/service-account.name";
const UID = "kubernetes.io/service-account.uid";

/**
 * Fills token Secrets that users have created, and deletes those whose service account is gone. A
 * deleted one is removed from the secrets that its account lists.
 */
export function startServiceAccountTokenController(
  context: Needs<"client" | "informers", "serviceAccountKeyPem" | "rootCaPem">,
): void {
  const { client, informers } = context;
  const { serviceAccountKeyPem: keyPem, rootCaPem } = context.config;
  if (!keyPem) return;
  const secrets = informers.informer(Secrets);
  const accounts = informers.informer(ServiceAccounts);
  /** Deleted tokens that their accounts may still list. */
  const deleted = new Map<string, Secret>();

  const controller = startReconciler(context, [secrets, accounts], {
    name: "serviceaccount_token",
    reconcile: async (key) => {
      const { name, namespace } = splitKey(key);
      const secret = secrets.lister.get(name, namespace);
      const last = deleted.get(key);
      if (!secret && last) await removeSecretReference(last);
      deleted.delete(key);
      if (!secret || secret.type !== TYPE || secret.metadata.deletionTimestamp) return;
      const account = await findAccount(secret);
      const uid = secret.metadata.annotations?.[UID];
      if (!account || (uid && uid !== account.metadata.uid)) {
        await tolerateNotFound(
          client.delete(Secrets, name, { namespace, preconditions: { uid: secret.metadata.uid } }),
        );
      } else if (!isFilled(secret, rootCaPem)) {
        await client.update(Secrets, fill(secret, account, keyPem, rootCaPem));
      }
    },
  });

  /**
   * Returns the secret's service account. If the cache lacks it or has an earlier one with the same
   * name, it is read from the API server, since the cache may be stale.
   */
  async function findAccount(secret: Secret): Promise<Stored<ServiceAccount> | undefined> {
    const name = secret.metadata.annotations?.[NAME] ?? "";
    const { namespace } = secret.metadata;
    const known = accounts.lister.get(name, namespace);
    const uid = secret.metadata.annotations?.[UID];
    if (name === "" || (known && (!uid || uid === known.metadata.uid))) return known;
    return client.get(ServiceAccounts, name, { namespace }).catch(ignoreNotFound);
  }

  async function removeSecretReference({
    metadata: { name, namespace, annotations = {} },
  }: Secret): Promise<void> {
    const known = accounts.lister.get(annotations[NAME] ?? "", namespace);
    if (!known || (annotations[UID] && annotations[UID] !== known.metadata.uid)) return;
    const listed = known.secrets ?? [];
    const rest = listed.filter((one) => one.name !== name);
    if (rest.length < listed.length) {
      await tolerateNotFound(client.update(ServiceAccounts, { ...known, secrets: rest }));
    }
  }

  secrets.subscribe({
    delete: (secret) => {
      if (secret.type === TYPE) deleted.set(objectKey(secret.metadata), secret);
    },
  });
  controller.watch(secrets, (secret) => (secret.type === TYPE ? selfKey(secret) : undefined));
  const listTokenKeys = keysInNamespace(
    secrets.lister,
    ({ type, metadata }, account: ServiceAccount) =>
      type === TYPE && metadata.annotations?.[NAME] === account.metadata.name,
  );
  controller.watch(accounts, listTokenKeys, { on: ["add", "delete"] });
}

const base64 = (text: string): string => Buffer.from(text).toString("base64");

function isFilled({ data, metadata }: Secret, rootCaPem: string | undefined): boolean {
  const complete =
    data?.["token"] &&
    data["namespace"] &&
    (rootCaPem === undefined || data["ca.crt"] === base64(rootCaPem));
  return Boolean(complete && metadata.annotations?.[UID]);
}

function fill(
  secret: Stored<Secret>,
  account: Stored<ServiceAccount>,
  keyPem: string,
  rootCaPem: string | undefined,
): Secret {
  const { name, namespace } = secret.metadata;
  const subject = {
    namespace,
    account: account.metadata.name,
    accountUid: account.metadata.uid,
    secret: name,
  };
  const data = {
    ...secret.data,
    ...(rootCaPem === undefined ? {} : { "ca.crt": base64(rootCaPem) }),
    namespace: base64(namespace),
    token: secret.data?.["token"] || base64(signLegacyToken(keyPem, subject)),
  };
  const annotations = { ...secret.metadata.annotations, [UID]: account.metadata.uid };
  return { ...secret, metadata: { ...secret.metadata, annotations }, data };
}
