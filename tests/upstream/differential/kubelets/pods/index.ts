// The pods that both kubelets run. They may use the Secret and the ConfigMap with the name
// "present".
import type { Pods } from "./build.ts";
import { CHANGED } from "./changes.ts";
import { ENVIRONMENT } from "./environment.ts";
import { LIFECYCLE } from "./lifecycle.ts";
import { PROBES } from "./probes.ts";
import { RESTARTS } from "./restarts.ts";
import { SECURITY } from "./security.ts";
import { VOLUMES } from "./volumes.ts";

export const PODS: Pods = {
  ...LIFECYCLE,
  ...RESTARTS,
  ...PROBES,
  ...ENVIRONMENT,
  ...VOLUMES,
  ...SECURITY,
  ...CHANGED,
};

/** The data of that Secret and that ConfigMap. */
export const PRESENT = { k: "v", "1st": "digit", "a.b": "dot", lines: "one\ntwo\n", empty: "" };
