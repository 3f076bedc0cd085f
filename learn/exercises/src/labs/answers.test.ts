import assert from "node:assert/strict";
import { test } from "node:test";
import { isCorrect } from "./answers.ts";
import type { Unit } from "./lab.ts";

interface Case {
  actual: unknown;
  unit?: Unit;
  within?: number;
  right: string[];
  wrong: string[];
}

const CASES: Case[] = [
  {
    actual: "cp2",
    right: [
      " CP2 ",
      "cp 2",
      '"cp2"',
      "`cp2`.",
      "«cp2»",
      "node/cp2",
      "on node cp2",
      "en el nodo cp2",
      "leader=cp2",
      "etcd-cp2",
    ],
    wrong: ["", '""', "cp1", "cp22", "cp", "2", "cp1 or cp2", "cp2, cp3", "not cp2", "etcd-cp1"],
  },
  {
    actual: "cp2",
    right: [
      "etcd@cp2",
      "etcd@cp2    running   0   3m   leader",
      "cp2_0b1c2d3e-aaaa-4bbb-8ccc-0123456789ab",
    ],
    wrong: ["etcd@cp1", "etcd@cp2 etcd@cp3", "etcd@cp2 or cp3", "etcd@"],
  },
  {
    actual: ["web-a", "web-b"],
    right: ["pod/web-a", "pods/web-b", "el pod web-a"],
    wrong: ["web", "pod/web-c", "web-a web-b"],
  },
  { actual: "etcd-0", right: ["etcd-0", "etcd 0", "pod/etcd-0"], wrong: ["etcd", "etcd-1", "0"] },
  {
    actual: "kube-apiserver",
    right: ["the API server", "apiserver", "el servidor de la API", "kube-apiserver@cp1"],
    wrong: ["server"],
  },
  { actual: "kubelet", right: ["El kubelet", "kubelet@worker1"], wrong: ["kubectl", "kube-proxy"] },
  {
    actual: "follower",
    right: ["a follower", "Seguidor", "seguidora"],
    wrong: ["leader", "líder", "leader or follower"],
  },
  { actual: "leader", right: ["Líder", "lider"], wrong: ["seguidor", "not the leader"] },
  { actual: "NOSPACE", right: ["nospace", "no space", "alarm:NOSPACE"], wrong: ["no", "CORRUPT"] },
  {
    actual: "web.lab.svc.cluster.local",
    right: ["Name:\tweb.lab.svc.cluster.local", "web.lab.svc.cluster.local."],
    wrong: ["web"],
  },
  {
    actual: "10.96.0.1",
    right: ["10.96.0.1", "Address: 10.96.0.1"],
    wrong: ["10.96.0.10", "10.96.0"],
  },
  { actual: "volcan-28", right: ["'volcan-28'"], wrong: ["volcan28", "dm9sY2FuLTI4"] },
  {
    actual: true,
    right: ["Sí", "si", "Y", "¡Sí!", "yes, it will"],
    wrong: ["", "no", "yes or no", "maybe", "1"],
  },
  {
    actual: false,
    right: ["No.", "falso", "no, se queda"],
    wrong: ["", "yes", "no idea", "no sé"],
  },
  { actual: 0, right: ["0", "none", "ninguna", "0 requests"], wrong: ["", "no idea", "1", "-"] },
  {
    actual: 3,
    right: ["3", "3,0", "three", "tres pods", "3x", "3 of 5", '"revision":3'],
    wrong: ["30", "-3", "3 or 4", "3 or more", "3-4", "3 thousand", "3k", "thirty", "3/4"],
  },
  {
    actual: 0.5,
    unit: "seconds",
    within: 0.2,
    right: ["0,4", ".5", "0.5s", "500 ms", "~0.6 seconds", "unos 0,5 segundos"],
    wrong: ["500", "0.5 ms", "0.5 min", "0.5 MB", "0.8"],
  },
  {
    actual: 60,
    unit: "seconds",
    within: 10,
    right: ["1 min", "un minuto", "55"],
    wrong: ["1", "60 min"],
  },
  {
    actual: 0.9,
    unit: "megabytes",
    within: 0.1,
    right: ["0.9", " 900 kB", "0,9MB"],
    wrong: ["900", "0.9 GB"],
  },
  {
    actual: 25,
    unit: "percent",
    within: 1,
    right: ["25", "25 %", "25 por ciento", "1/4"],
    wrong: ["1/2", "25 s", "1/0"],
  },
];

for (const { actual, right, wrong, ...question } of CASES) {
  test(`${JSON.stringify(actual)} can be written as ${right.join(" | ")}`, () => {
    const accepted = [...right, ...wrong].filter((answer) => isCorrect(answer, actual, question));
    assert.deepEqual(accepted, right);
  });
}
