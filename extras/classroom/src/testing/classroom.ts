import { type StatefulSet, StatefulSets, type Stored } from "@flotilla/api";
import { seededRandom, silentLogger } from "@flotilla/base";
import { createEventRecorder, createInformerFactory } from "@flotilla/client";
import { asStored, FakeApiClient } from "@flotilla/client/fake/index.ts";
import { FakeClock } from "@flotilla/testing";
import { startClassroomController } from "../controller.ts";
import { readTemplate } from "../plan/template.ts";
import { type Classroom, Classrooms } from "../types.ts";

/** A minimal cluster template with every field that the code reads. */
export const TEMPLATE = readTemplate(`apiVersion: v1
kind: Secret
metadata: { name: CLUSTER-NAME }
stringData: { token: DASHBOARD-TOKEN }
---
apiVersion: v1
kind: ConfigMap
metadata: { name: CLUSTER-NAME }
data: { cluster.yaml: "kind: Cluster\\nfailover: fast\\nnodes: []\\n" }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: CLUSTER-NAME }
spec:
  serviceName: CLUSTER-NAME
  replicas: 0
  selector: { matchLabels: { app: CLUSTER-NAME } }
  template:
    metadata: { labels: { app: CLUSTER-NAME } }
    spec: { containers: [{ name: flotilla, image: flotilla }] }
`);
export const KEY = "key";
export const NAMESPACE = "school";

export const classroom = (students: string[], more: Partial<Classroom["spec"]> = {}) =>
  asStored<Classroom>({
    metadata: { name: "math", namespace: NAMESPACE, uid: "u-math", generation: 1 },
    spec: { students, controlPlanes: 1, workers: 2, idleTimeout: "30m", ...more },
  });

/** Starts the controller with a fake clock and a fake API client. */
export function startWithClassroom(spec: Classroom) {
  const clock = new FakeClock();
  const api = new FakeApiClient(clock);
  const stop = new AbortController();
  const deps = { client: api, clock, random: seededRandom(7), log: silentLogger };
  const informers = createInformerFactory(deps);
  const recorder = createEventRecorder(deps, { component: "flotilla-classroom" });
  const config = { namespace: NAMESPACE, template: TEMPLATE, key: KEY };
  startClassroomController({ ...deps, ...config, informers, recorder }).start(stop.signal);
  informers.start(stop.signal);
  api.seed(Classrooms, spec);
  const run = async (deltaMs: number) => {
    for (let i = 0; i < 10; i++) await clock.advanceAsync(deltaMs / 10);
  };
  const sets = () =>
    new Map(
      api.all(StatefulSets).map((set): [string, Stored<StatefulSet>] => [set.metadata.name!, set]),
    );
  const found = () => api.all(Classrooms)[0]!;
  return { api, clock, run, stop, sets, found };
}
