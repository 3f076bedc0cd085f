import { timingSafeEqual } from "node:crypto";
import { type Clock, parseRfc3339 } from "@flotilla/base";
import { parseBootstrapToken } from "@flotilla/pki";
import type { User } from "../request/call.ts";
import { cachedObject } from "../storage/cached.ts";
import type { EtcdStore } from "../storage/etcd-store.ts";

const GROUP = /^system:bootstrappers:[a-z0-9:-]{0,255}[a-z0-9]$/;

/**
 * Authenticates bootstrap tokens, with which new nodes join the cluster. They are kept in Secrets
 * of type bootstrap.kubernetes.io/token in the namespace kube-system.
 */
export function bootstrapTokenAuthenticator(
  store: Pick<EtcdStore, "cache">,
  clock: Clock,
): (token: string) => Promise<User | undefined> {
  return async (token) => {
    const { id, secret: secretPart } = parseBootstrapToken(token) ?? {};
    if (!id || !secretPart) return undefined;
    const secret = cachedObject(store, "secrets", "kube-system", `bootstrap-token-${id}`);
    if (secret?.type !== "bootstrap.kubernetes.io/token" || secret.metadata.deletionTimestamp) {
      return undefined;
    }
    const field = (name: string) => Buffer.from(secret.data?.[name] ?? "", "base64").toString();
    if (field("token-id") !== id || !constantTimeEqual(field("token-secret"), secretPart)) {
      return undefined;
    }
    if (field("usage-bootstrap-authentication") !== "true") return undefined;
    const expiration = field("expiration");
    if (expiration !== "" && !(parseRfc3339(expiration) > clock.now())) return undefined;
    const extra = field("auth-extra-groups")
      .split(",")
      .filter((group) => group !== "");
    // One malformed group makes the whole token invalid.
    if (!extra.every((group) => GROUP.test(group))) return undefined;
    return { name: `system:bootstrap:${id}`, groups: ["system:bootstrappers", ...extra] };
  };
}

function constantTimeEqual(a: string, b: string): boolean {
  const left = Buffer.from(a);
  const right = Buffer.from(b);
  return left.length === right.length && timingSafeEqual(left, right);
}
