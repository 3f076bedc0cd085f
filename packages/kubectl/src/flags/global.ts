import { bool, repeated, text } from "./flag.ts";

/** The flags that every command takes. */
export const GLOBAL_FLAGS = {
  as: text("The user to impersonate."),
  "as-group": repeated("A group to impersonate. May be repeated."),
  "as-uid": text("The UID to impersonate."),
  "as-user-extra": repeated("User extras to impersonate, as key=value. May be repeated."),
  "certificate-authority": text("A file with the CA certificate."),
  "client-certificate": text("A file with the client's certificate."),
  "client-key": text("A file with the key of the client's certificate."),
  cluster: text("The cluster of the kubeconfig to use."),
  context: text("The context of the kubeconfig to use."),
  "insecure-skip-tls-verify": bool("Accept any certificate of the server."),
  kubeconfig: text("The kubeconfig file to use."),
  namespace: text("The namespace in which the command works.", "n"),
  "request-timeout": text(
    "How long a single request may take, such as 30s. 0 means forever.",
    undefined,
    "0",
  ),
  server: text("The address of the API server.", "s"),
  "tls-server-name": text("The name that the server's certificate must have."),
  token: text("The bearer token for authentication."),
  user: text("The user of the kubeconfig to use."),
  "warnings-as-errors": bool("Exit with an error if the server sends a warning."),
};

export const HELP = bool("Show this help.", "h");
