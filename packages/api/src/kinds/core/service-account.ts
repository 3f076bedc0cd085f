import { ageColumn, defineResource, nameColumn } from "../../define.ts";
import { type ServiceAccount, ServiceAccounts } from "./types.ts";

const ENFORCE_MOUNTABLE = "kubernetes.io/enforce-mountable-secrets";

export const serviceAccounts = defineResource(ServiceAccounts, {
  shortNames: ["sa"],
  subresources: [
    {
      name: "token",
      kind: "TokenRequest",
      group: "authentication.k8s.io",
      version: "v1",
      verbs: ["create"],
      style: "create",
    },
  ],
  strategy: { prepareForCreate: namesOnly, prepareForUpdate: namesOnly, warnings },
  table: [nameColumn(), ageColumn()],
});

/**
 * Keeps only the names in references to secrets, because the secrets are always in the account's
 * own namespace.
 */
function namesOnly(account: ServiceAccount): void {
  if (account.secrets) {
    account.secrets = account.secrets.map(({ name }) => (name === undefined ? {} : { name }));
  }
}

/**
 * Warns about the deprecated annotation that enforces mountable Secrets. Only the client that adds
 * the annotation is warned.
 */
function warnings(account: ServiceAccount, old?: ServiceAccount): string[] {
  const [has, previous] = [account, old].map(
    (one) => one?.metadata.annotations?.[ENFORCE_MOUNTABLE] !== undefined,
  );
  const why =
    "deprecated in v1.32+; prefer separate namespaces to isolate access to mounted secrets";
  return has && !previous ? [`metadata.annotations[${ENFORCE_MOUNTABLE}]: ${why}`] : [];
}
