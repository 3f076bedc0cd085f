// Short ways to write the specs of pods.
import { BUSYBOX } from "../../../../support/images.ts";
import type { Json } from "../../api.ts";

/** The specs of pods by their names. */
export type Pods = Readonly<Record<string, Json>>;

/** Returns a script that waits for SIGTERM and then exits with this code. */
export const exitsOnSigterm = (code: number): string =>
  `trap 'exit ${code}' TERM; sleep 86400 & wait`;
export const FOREVER = exitsOnSigterm(0);
export const IGNORES_SIGTERM = "trap '' TERM; sleep 86400";

export const container = (script: string, more: object = {}): Json => ({
  name: "c",
  image: BUSYBOX,
  command: ["sh", "-c", script],
  ...more,
});
export const init = (script: string, more: object = {}): Json =>
  container(script, { name: "i", ...more });
export const sidecar = (script: string, more: object = {}): Json =>
  init(script, { name: "side", restartPolicy: "Always", ...more });
export const exec = (script: string): object => ({ exec: { command: ["sh", "-c", script] } });

/** @param more fields of the pod's only container */
export const pod = (script: string, spec: object = {}, more: object = {}): Json => ({
  containers: [container(script, more)],
  ...spec,
});
export const once = (script: string, more: object = {}): Json =>
  pod(script, { restartPolicy: "Never" }, more);

/**
 * Returns a pod that writes its script's output to the termination message, so that it appears in
 * the status.
 */
export const printing = (script: string, spec: object = {}, more: object = {}): Json => ({
  ...once(`(${script}) > /dev/termination-log 2>&1`, more),
  ...spec,
});

export const withProbe = (kind: string, probe: object, script = FOREVER): Json =>
  pod(script, {}, { [kind]: { periodSeconds: 3, failureThreshold: 2, ...probe } });

export const withMount = (volume: object, mount: object = {}): Json =>
  pod(
    FOREVER,
    { volumes: [{ name: "v", ...volume }] },
    { volumeMounts: [{ name: "v", mountPath: "/v", ...mount }] },
  );

/** Returns variables with the names E0, E1 and so on. */
export const variables = (...env: object[]): { env: object[] } => ({
  env: env.map((each, i) => ({ name: `E${i}`, ...each })),
});
export const environment = (...env: object[]): Json => pod(FOREVER, {}, variables(...env));

/** Returns a pod for each entry of a table. Its name is the prefix and the entry's name. */
export const each = <T>(
  prefix: string,
  table: Record<string, T>,
  buildPod: (entry: T) => Json,
): Pods =>
  Object.fromEntries(
    Object.entries(table).map(([name, entry]) => [`${prefix}-${name}`, buildPod(entry)]),
  );
