// A Web Worker that runs lab solutions in its own cluster. It receives a lab's directory, and
// responds with an error message or "".
import type { LabFiles } from "../labs/classroom.ts";
import { LabCluster } from "./lab-cluster.ts";
import { respondWith } from "./respond-with.ts";

const files = async () => (await (await fetch("labs.json")).json()) as LabFiles;
const cluster = files().then((found) => LabCluster.start(1, found));

respondWith(async (dir) => (await (await cluster).play(dir)) ?? "");
