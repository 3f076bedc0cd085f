import assert from "node:assert/strict";
import { test } from "node:test";
import { containerCommands } from "./container-hints.ts";

test("outside of the container, hints use docker to open a shell and copy files", () => {
  assert.deepEqual(containerCommands({ command: "docker compose exec flotilla flotilla", removal: "docker compose down -v" }, "/a/b"), {
    shell: "docker compose exec flotilla bash",
    copy: "docker compose cp flotilla:/a/b .",
  });
  assert.deepEqual(containerCommands({ command: "docker exec -it 1f2e flotilla", removal: "docker rm -fv 1f2e" }, "/a/b"), {
    shell: "docker exec -it 1f2e bash",
    copy: "docker cp 1f2e:/a/b .",
  });
});

test("outside of a pod, hints use kubectl", () => {
  assert.deepEqual(
    containerCommands({ command: "kubectl exec -it -n lab flotilla-0 -- flotilla", removal: "helm uninstall flotilla" }, "/a/b"),
    {
      shell: "kubectl exec -it -n lab flotilla-0 -- bash",
      copy: "kubectl cp lab/flotilla-0:/a/b b",
    },
  );
});

test("there are no hints inside the container, or without one", () => {
  assert.equal(containerCommands({ command: "flotilla", removal: "docker compose down -v" }, "/a"), undefined);
  assert.equal(containerCommands({ command: "npx flotilla" }, "/a"), undefined);
});
