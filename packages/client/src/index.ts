export { waitForCacheSync } from "./cache-sync.ts";
export type * from "./client.ts";
export { withRequestTimeout } from "./client-go.ts";
export {
  API_FAILOVER_FLAG,
  configureComponent,
  LOAD_BALANCER_GRPC_PORT,
} from "./component-config.ts";
export { type ClientDeps, createClient } from "./create-client.ts";
export { createAuthFilter } from "./delegated-access/auth-filter.ts";
export {
  type AuthenticationConfig,
  createAuthenticator,
  type User,
} from "./delegated-access/authenticate.ts";
export { type AuthorizationConfig, createAuthorizer } from "./delegated-access/authorize.ts";
export { connectDelegatedAuth, DELEGATED_AUTH_FLAGS } from "./delegated-access/connect.ts";
export * from "./events/recorder.ts";
export { getLabelKeys, Indexer, labelKey, objectKey, splitKey } from "./indexer.ts";
export type * from "./informer.ts";
export { createInformerFactory } from "./informer-factory.ts";
export * from "./kubeconfig.ts";
export * from "./leader-election/elector.ts";
export * from "./leader-election/flags.ts";
export * from "./rate-limit.ts";
export type { ReflectorDeps } from "./reflector.ts";
export type { HttpRequest, HttpResponse, HttpTransport } from "./rest/http-transport.ts";
export { createPathReader, type PathReader } from "./rest/reader.ts";
export {
  type AccountClients,
  type ApiAccess,
  createAccountClients,
} from "./service-accounts/clients.ts";
export { type IssuedToken, RenewedToken } from "./service-accounts/renewed-token.ts";
export { SharedInformer } from "./shared-informer.ts";
