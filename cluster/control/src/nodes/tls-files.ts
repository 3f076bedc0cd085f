import { isNotFound, Secrets } from "@flotilla/api";
import type { ApiClient } from "@flotilla/client";
import type { TlsSecret } from "@flotilla/rpc/control";
import type { TlsFiles } from "@flotilla/rpc/control/agent";
import { UsageError } from "../errors.ts";

/**
 * Reads a certificate with its key from a Secret.
 * @throws UsageError that names what is missing
 */
export async function tlsFiles(api: Pick<ApiClient, "get">, secret: TlsSecret): Promise<TlsFiles> {
  const { namespace, name, certName, keyName, caName } = secret;
  const { data = {} } = await api.get(Secrets, name, { namespace }).catch((error) => {
    throw isNotFound(error) ? new UsageError(`there is no secret ${namespace}/${name}`) : error;
  });
  const readKey = (key: string) => {
    const value = data[key];
    if (value === undefined) {
      throw new UsageError(`the secret ${namespace}/${name} has no "${key}"`);
    }
    return Buffer.from(value, "base64").toString("utf8");
  };
  return { cert: readKey(certName), key: readKey(keyName), ca: caName && readKey(caName) };
}
