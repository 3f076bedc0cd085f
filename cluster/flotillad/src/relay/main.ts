import { runMain } from "@flotilla/process";
import { createRelay } from "./app.ts";
import { HAPROXY_DEFAULTS } from "./health.ts";

const pair = (listen: string | undefined, socket: string | undefined) =>
  listen && socket ? { listen, socket } : undefined;

await runMain(
  "flotilla-relay",
  "Balances connections over the API servers and Services of a cluster, and forwards others into its network.",
  {
    "listen-fd": { type: "int", help: "descriptor of an inherited listening socket" },
    listen: {
      type: "list",
      default: [],
      help: "addresses to listen on for API connections, host:port",
    },
    backends: { type: "list", default: [], help: "API servers to balance over, host:port" },
    "grpc-listen": { type: "string", help: "address to listen on for the gRPC API, host:port" },
    "api-socket": { type: "string", help: "path of a unix socket with the API, for observers" },
    inter: {
      type: "duration",
      default: HAPROXY_DEFAULTS.interMs,
      min: 10,
      help: "time between health checks",
    },
    "check-timeout": {
      type: "duration",
      default: HAPROXY_DEFAULTS.checkTimeoutMs,
      min: 10,
      help: "timeout of a health check",
    },
    fall: {
      type: "int",
      default: HAPROXY_DEFAULTS.fall,
      min: 1,
      help: "consecutive failed checks after which a server is down",
    },
    rise: {
      type: "int",
      default: HAPROXY_DEFAULTS.rise,
      min: 1,
      help: "consecutive successful checks after which it is up again",
    },
    redispatch: {
      type: "bool",
      default: HAPROXY_DEFAULTS.redispatch,
      help: "try another server if one doesn't accept a connection",
    },
    "shutdown-sessions": {
      type: "bool",
      default: HAPROXY_DEFAULTS.shutdownSessions,
      help: "close the connections to an API server that is unreachable, silent or without etcd",
    },
    "forward-socket": {
      type: "string",
      help: "path of a unix socket that takes CONNECT host:port",
    },
    "dns-listen": { type: "string", help: "address to receive DNS queries on, host:port" },
    "dns-socket": { type: "string", help: "path of the unix socket to forward them to" },
    "registry-listen": {
      type: "string",
      help: "address at which container runtimes reach registries, host:port",
    },
    "registry-socket": { type: "string", help: "path of the unix socket that serves them" },
    "services-socket": {
      type: "string",
      help: "path of a unix socket that takes the rules for Services of type LoadBalancer",
    },
  },
  (flags, deps) =>
    createRelay(deps, {
      listenFd: flags["listen-fd"],
      listen: flags.listen,
      backends: flags.backends,
      grpcListen: flags["grpc-listen"],
      apiSocket: flags["api-socket"],
      settings: {
        interMs: flags.inter,
        checkTimeoutMs: flags["check-timeout"],
        fall: flags.fall,
        rise: flags.rise,
        redispatch: flags.redispatch,
        shutdownSessions: flags["shutdown-sessions"],
      },
      forwardSocket: flags["forward-socket"],
      dns: pair(flags["dns-listen"], flags["dns-socket"]),
      registries: pair(flags["registry-listen"], flags["registry-socket"]),
      servicesSocket: flags["services-socket"],
    }),
);
