import assert from "node:assert/strict";
import { test } from "node:test";
import { eventually } from "@flotilla/testing";
import { CURL, whileForwarded } from "./forward.ts";
import type { HostCluster } from "./host-cluster.ts";

const TIMEOUT_MS = 300_000;
const CLASSROOM = `
apiVersion: flotilla.dev/v1alpha1
kind: Classroom
metadata: { name: math }
spec: { students: [ana, ben], workers: 1, labs: ["1"] }
`;

/** A class of two students, only one of whom connects. */
export function classroomSuite(cluster: HostCluster, chart: string, tag: string): void {
  const kubectl = (command: string) => cluster.sh(`kubectl -n school ${command}`);
  const replicas = () =>
    kubectl(
      "get statefulset -o jsonpath='{range .items[*]}{.metadata.name}={.spec.replicas} {end}'",
    );
  const readStudentLink = (student: string) =>
    kubectl(`get secret math-${student} -o go-template='{{.data.link | base64decode}}'`);
  const PROXY_FORWARD = "-n school service/class-flotilla 18080:80";

  test("each student of a Classroom gets a cluster, initially scaled to zero", async () => {
    const values = `--set image.tag=${tag},classroom.enabled=true,classroom.domain=class.localhost:18080,resources.requests.cpu=100m,failover=fast`;
    await cluster.sh(
      `helm install class ${chart} -n school --create-namespace --wait --timeout 5m ${values}`,
    );
    await cluster.sh("kubectl create -n school -f -", { stdin: CLASSROOM });
    await kubectl("wait classroom/math --for=condition=Ready --timeout=2m");
    assert.equal((await replicas()).trim(), "math-ana=0 math-ben=0");
  });

  test("an invalid Classroom is rejected with the reason", async () => {
    const change = (spec: string) =>
      kubectl(`patch classroom math --type merge -p '{"spec":${spec}}'`);
    await assert.rejects(change('{"idleTimeout":"1m"}'), /use a duration of at least 5 minutes/);
    await assert.rejects(change('{"students":["Ana Ruiz"]}'), /should match/);
  });

  test("a cluster scales up when its student opens the dashboard, which then shows the cluster", async () => {
    const link = await readStudentLink("ana");
    await whileForwarded(cluster, PROXY_FORWARD, async () => {
      assert.match(
        await cluster.sh(`${CURL} http://nobody.class.localhost:18080/`),
        /There is no student's cluster at this address/,
      );
      const browser = await cluster.browser();
      try {
        const page = await browser.newPage({ locale: "en-US" });
        await page.goto(link);
        await page.getByText("Your cluster is starting").waitFor();
        await page.getByText("etcd leader: cp1").first().waitFor({ timeout: TIMEOUT_MS });
      } finally {
        await browser.close();
      }
    });
    assert.equal((await replicas()).trim(), "math-ana=1 math-ben=0");
    await kubectl(`wait classroom/math --for=jsonpath='{.status.running}'=1 --timeout=5m`);
  });

  test("the student's lab results are collected", async () => {
    await eventually(
      "the nodes are there",
      () =>
        kubectl("exec math-ana-0 -- kubectl wait --for=condition=Ready node --all --timeout=1m"),
      TIMEOUT_MS,
    );
    await kubectl("exec math-ana-0 -- flotilla lab start 1 --student ana");
    const results = () =>
      kubectl("get configmap math-ana-results -o jsonpath='{.data.results\\.json}'");
    assert.equal(JSON.parse(await eventually("the results", results, TIMEOUT_MS)).student, "ana");
  });

  test("all clusters pause on demand, and are deleted with the Classroom", async () => {
    await kubectl(`patch classroom math --type merge -p '{"spec":{"paused":true}}'`);
    await kubectl("wait pod/math-ana-0 --for=delete --timeout=2m");
    assert.equal((await replicas()).trim(), "math-ana=0 math-ben=0");
    await kubectl("delete classroom math");
    await kubectl("wait statefulset/math-ana statefulset/math-ben --for=delete --timeout=2m");
    await cluster.sh("helm uninstall class -n school --wait");
  });
}
