import { startClusterController } from "./clusters/controller.ts";
import type { FederationController } from "./context.ts";
import { startNamespaceController } from "./namespaces/controller.ts";
import { startPlacementController } from "./placement/controller.ts";
import { startServiceExportController } from "./services/controller.ts";
import { startWorkController } from "./works/controller.ts";
import { startExecutionController } from "./works/execution.ts";
import { startStatusController } from "./works/status.ts";

/** All controllers, in the order in which they process an object. */
export const CONTROLLERS: readonly FederationController[] = [
  { name: "cluster-controller", start: startClusterController },
  { name: "namespace-sync-controller", start: startNamespaceController },
  { name: "placement-controller", start: startPlacementController },
  { name: "work-controller", start: startWorkController },
  { name: "execution-controller", start: startExecutionController },
  { name: "status-controller", start: startStatusController },
  { name: "service-export-controller", start: startServiceExportController },
];
