import assert from "node:assert/strict";
import { test } from "node:test";
import { nextSteps } from "./next-steps.ts";

const started = {
  name: "flotilla",
  selectionFlags: [],
  kubeconfig: { server: "https://127.0.0.1:6443", context: "flotilla-flotilla" },
  file: "/home/me/.kube/config",
  isCurrent: true,
  elapsedSeconds: 12.34,
  services: "http://localhost:7080/",
  page: "http://127.0.0.1:7069/?token=x",
};
/** The commands without their explanations. */
const commands = (text: string) =>
  [...text.matchAll(/^ {2}(.*?)(?: {6}#.*)?$/gm)].map(([, command]) => command);

test("next steps use the command as the user typed it, with --name for a non-default cluster", () => {
  const text = nextSteps({ ...started, name: "b", selectionFlags: ["--name b"] }, "npx flotilla");
  assert.match(
    text,
    /^Cluster "b" is up after 12\.3 s: .*, context flotilla-flotilla in \/home\/me\/\.kube\/config$/m,
  );
  assert.deepEqual(commands(text), [
    "kubectl get nodes -o wide",
    "kubectl create deployment web --image=IMAGE",
    "kubectl expose deployment web --port=80",
    "npx flotilla status --name b",
    "npx flotilla kill etcd-leader --name b",
    "npx flotilla down --name b",
  ]);
});

test("if kubectl uses another cluster, the first step selects this one", () => {
  const [first] = commands(nextSteps({ ...started, isCurrent: false }, "./flotilla"));
  assert.equal(first, "kubectl config use-context flotilla-flotilla");
});

test("for a cluster in Docker, all commands work outside of the container", () => {
  const text = nextSteps(
    started,
    "docker compose exec flotilla flotilla",
    "docker compose down -v",
  );
  assert.doesNotMatch(text, /\.kube/);
  assert.deepEqual(commands(text), [
    "docker compose exec -T flotilla flotilla kubeconfig > kubeconfig.yaml",
    "docker compose exec flotilla kubectl get nodes -o wide",
    "docker compose exec flotilla kubectl create deployment web --image=IMAGE",
    "docker compose exec flotilla kubectl expose deployment web --port=80",
    "docker compose exec flotilla flotilla status",
    "docker compose exec flotilla flotilla kill etcd-leader",
    "docker compose down -v",
  ]);
});

test("next steps for a federation join clusters instead of running pods", () => {
  assert.deepEqual(
    commands(
      nextSteps(
        { ...started, name: "fleet", selectionFlags: ["--name fleet"], isFederation: true },
        "./flotilla",
      ),
    ),
    [
      "./flotilla federation join CLUSTER --name fleet",
      "kubectl get clusters",
      "./flotilla status --name fleet",
      "./flotilla down --name fleet",
    ],
  );
});
