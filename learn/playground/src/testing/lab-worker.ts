// A Web Worker that plays the solutions of labs in a cluster of its own. It is asked for a lab's folder, and answers what is wrong with it.
import type { LabFiles } from "../labs/classroom.ts";
import { LabCluster } from "./lab-cluster.ts";
import { answerWith } from "./respond-with.ts";

const files = async () => (await (await fetch("labs.json")).json()) as LabFiles;
const cluster = files().then((found) => LabCluster.start(1, found));

answerWith(async (folder) => (await (await cluster).play(folder)) ?? "");
