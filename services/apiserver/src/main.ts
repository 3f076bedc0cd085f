import { runMain } from "@flotilla/process";
import { startTraced } from "@flotilla/tracing";
import { readTracingFile } from "@flotilla/tracing/config-file.ts";
import { createApiServer } from "./app.ts";
import { readConfig } from "./config.ts";
import { withDefaultAudit } from "./flags/audit.ts";
import { FLAGS } from "./flags.ts";
import { ValidationThread } from "./registry/validation/thread.ts";

await runMain(
  "kube-apiserver",
  "Serves the Kubernetes API over REST and gRPC; the only component that talks to etcd.",
  FLAGS,
  async (flags, deps) => {
    const onEtcdUnavailable = () => {
      if (deps.isClusterStarting) return;
      deps.log.error(
        "Error creating leases: error creating storage factory: context deadline exceeded",
      );
      process.exit(255);
    };

    const config = await readConfig(flags, deps);
    const validationThread = new ValidationThread(deps.clock);
    return startTraced(deps, { name: "apiserver" }, readTracingFile(flags), (deps) =>
      createApiServer({ ...deps, onEtcdUnavailable, validationThread }, config),
    );
  },
  withDefaultAudit,
);
