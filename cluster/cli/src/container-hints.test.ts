import assert from "node:assert/strict";
import { test } from "node:test";
import { fromOutside } from "./container-hints.ts";

test("somebody outside of the container gets Docker's commands for a shell and for files in it", () => {
  assert.deepEqual(fromOutside({ command: "docker compose exec flotilla flotilla", removal: "docker compose down -v" }, "/a/b"), {
    shell: "docker compose exec flotilla bash",
    copy: "docker compose cp flotilla:/a/b .",
  });
  assert.deepEqual(fromOutside({ command: "docker exec -it 1f2e flotilla", removal: "docker rm -fv 1f2e" }, "/a/b"), {
    shell: "docker exec -it 1f2e bash",
    copy: "docker cp 1f2e:/a/b .",
  });
});

test("somebody outside of a pod gets those of kubectl", () => {
  assert.deepEqual(fromOutside({ command: "kubectl exec -it -n lab flotilla-0 -- flotilla", removal: "helm uninstall flotilla" }, "/a/b"), {
    shell: "kubectl exec -it -n lab flotilla-0 -- bash",
    copy: "kubectl cp lab/flotilla-0:/a/b b",
  });
});

test("in the container, and without one, nothing is different", () => {
  assert.equal(fromOutside({ command: "flotilla", removal: "docker compose down -v" }, "/a"), undefined);
  assert.equal(fromOutside({ command: "npx flotilla" }, "/a"), undefined);
});
