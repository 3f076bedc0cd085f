import { ServiceAccounts } from "@flotilla/api";
import type { Clock } from "@flotilla/base";
import { type ApiClient, type IssuedToken, RenewedToken } from "@flotilla/client";
import type { Pod } from "../pods/pod.ts";

/**
 * Requests service account tokens that are bound to a pod, and keeps them until they have to be
 * renewed.
 */
export class TokenManager {
  private readonly client: ApiClient;
  private readonly clock: Clock;
  private readonly issued = new Map<string, RenewedToken>();

  constructor(client: ApiClient, clock: Clock) {
    this.client = client;
    this.clock = clock;
  }

  get = async (
    pod: Pod,
    audience: string | undefined,
    expirationSeconds: number,
  ): Promise<string> => {
    const account = pod.spec?.serviceAccountName || "default";
    const key = `${pod.metadata.uid}/${account}/${audience ?? ""}/${expirationSeconds}`;
    let token = this.issued.get(key);
    if (!token) {
      token = new RenewedToken(this.clock, () =>
        this.request(pod, account, audience, expirationSeconds),
      );
      this.issued.set(key, token);
    }
    return token.current();
  };

  forget(uid: string): void {
    for (const key of this.issued.keys()) if (key.startsWith(`${uid}/`)) this.issued.delete(key);
  }

  private request(
    pod: Pod,
    account: string,
    audience: string | undefined,
    expirationSeconds: number,
  ): Promise<IssuedToken> {
    const { namespace, name, uid } = pod.metadata;
    const body = {
      apiVersion: "authentication.k8s.io/v1",
      kind: "TokenRequest",
      spec: {
        audiences: audience ? [audience] : [],
        expirationSeconds,
        boundObjectRef: { apiVersion: "v1", kind: "Pod", name, uid },
      },
    };
    return this.client.createSubresource<IssuedToken>(ServiceAccounts, account, "token", body, {
      namespace,
    });
  }
}
