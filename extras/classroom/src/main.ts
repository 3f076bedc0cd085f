import { readFileSync } from "node:fs";
import { createClient, inClusterConfig, loadKubeconfig } from "@flotilla/client";
import { eventLoopCheck, type FlagSpecs, healthPage, runMain, servePages } from "@flotilla/process";
import { createClassroomService } from "./app.ts";
import { readTemplate } from "./plan/template.ts";

const SERVICE_ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount";

const FLAGS = {
  kubeconfig: {
    type: "string",
    default: "",
    help: "path to the kubeconfig; empty: the pod's own service account",
  },
  kubernetes: {
    type: "string",
    default: "https://kubernetes.default.svc",
    help: "API server, where no kubeconfig is given",
  },
  namespace: {
    type: "string",
    default: "default",
    help: "the namespace of the Classrooms and of all clusters",
  },
  template: {
    type: "string",
    default: "",
    isFile: true,
    help: "file with the objects of one cluster, from the Helm chart",
  },
  "key-file": {
    type: "string",
    default: "",
    isFile: true,
    help: "file with the secret key from which the students' links are derived",
  },
  "bind-address": {
    type: "string",
    default: "",
    help: "address to listen on; empty: all, IPv4 and IPv6",
  },
  port: {
    type: "int",
    default: 8080,
    help: "port of the reverse proxy for the students' dashboards",
  },
  "healthz-port": { type: "int", default: 8081, help: "port of /healthz" },
} satisfies FlagSpecs;

const readFile = (path: string) => readFileSync(path, "utf8");

await runMain(
  "classroom",
  "Experimental. Gives each student of a Classroom a cluster, which runs while it is used.",
  FLAGS,
  async (flags, deps) => {
    const access = flags.kubeconfig
      ? loadKubeconfig(flags.kubeconfig, readFile)
      : inClusterConfig(
          { readFile },
          {
            server: flags.kubernetes,
            caFile: `${SERVICE_ACCOUNT}/ca.crt`,
            tokenFile: `${SERVICE_ACCOUNT}/token`,
          },
        );

    const client = createClient(
      { ...deps, readFile },
      { ...access, userAgent: "flotilla-classroom" },
    );

    const address = flags["bind-address"] || undefined;
    const service = await createClassroomService(
      { ...deps, client },
      {
        namespace: flags.namespace,
        template: readTemplate(readFile(flags.template)),
        key: readFile(flags["key-file"]).trim(),
        address,
        port: flags.port,
      },
    );

    const checks = [eventLoopCheck(deps.clock), ...service.checks];
    const healthServer = await servePages(address, flags["healthz-port"], async (path) =>
      path === "/healthz" ? healthPage(path, checks, new URLSearchParams()) : undefined,
    );

    return {
      async stop() {
        healthServer.close();
        await service.stop();
        client.close();
      },
    };
  },
);
