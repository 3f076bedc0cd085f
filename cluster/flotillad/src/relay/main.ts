import { runMain } from "@flotilla/process";
import { createRelay } from "./app.ts";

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
      forwardSocket: flags["forward-socket"],
      dns: pair(flags["dns-listen"], flags["dns-socket"]),
      registries: pair(flags["registry-listen"], flags["registry-socket"]),
      servicesSocket: flags["services-socket"],
    }),
);
