import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { flushAllMicrotasks } from "@flotilla/etcd/virtual";
import { createShell, Input, type Process, type System } from "@flotilla/shell";
import { hostDeps } from "../dashboard/control/host.ts";
import { Playground } from "../dashboard/playground.ts";
import { LoggingSimulator } from "../nodes/logs.ts";
import { hostSystem, loginOn } from "../terminal/host.ts";

/** One cluster for all tests, whose time only passes while a command runs. */
const simulator = new LoggingSimulator(1, undefined, flushAllMicrotasks, Date.UTC(2026, 0, 1));
const playground = new Playground(simulator);
let system: System;

/**
 * Runs a script on the simulated host. Returns its output, followed by the exit code if that isn't 0.
 */
async function run(script: string, stdin = "", limitMs = 120_000): Promise<string> {
  let text = "";
  const output = { write: (more: string) => void (text += more) };
  const process: Process = loginOn(system, { input: Input.of(stdin), output, errors: output });
  let code: number | undefined;
  void process.run(() => createShell(process, "sh").main(script)).then((result) => (code = result));
  for (let waitedMs = 0; code === undefined; waitedMs += 50) {
    if (waitedMs > limitMs) process.kill(124);
    await simulator.run(50, () => {});
  }
  return code === 0 ? text : `${text}(${code})`;
}

before(async () => {
  playground.start();
  system = hostSystem(hostDeps(playground));
  await run(
    "until [ $(kubectl get nodes --no-headers 2>/dev/null | grep -c ' Ready') = 6 ]; do sleep 0.2; done",
  );
});
after(() => {});

test("a web server is reachable by pod IP and through its Service, and logs requests", async () => {
  await run(
    "kubectl create deployment web --image=nginx --replicas=2; kubectl expose deployment web --port=80",
  );
  await run(
    "kubectl run box --image=busybox --command -- sleep 100000; kubectl wait --for=condition=Ready pod --all --timeout=60s",
  );
  // Without a readiness probe, a pod is ready a moment before its server listens.
  await run("sleep 1");

  assert.match(
    await run("kubectl exec box -- wget -qO- http://web | grep title"),
    /Welcome to nginx!/,
  );
  assert.match(
    await run(
      "kubectl exec box -- wget -qO- $(kubectl get pods -l app=web -o jsonpath='{.items[0].status.podIP}')",
    ),
    /nginx/,
  );
  assert.match(await run("kubectl logs -l app=web"), /"GET \/ HTTP\/1.1" 200/);

  assert.match(
    await run("kubectl exec box -- nslookup web.default.svc.cluster.local"),
    /Address: 10\.\d+\.\d+\.\d+\n/,
  );
  assert.equal(
    await run("kubectl exec box -- wget -qO- nobody"),
    "wget: bad address 'nobody'\ncommand terminated with exit code 1\n(1)",
  );

  await run("kubectl scale deployment web --replicas=0; sleep 3");
  assert.match(
    await run("kubectl exec box -- wget -qO- web"),
    /can't connect to remote host \(10\.[\d.]+\): Connection refused/,
  );
});

test("exec runs a command with the container's files, environment and stdin", async () => {
  const pod = `{"spec":{"containers":[{"name":"two","image":"busybox","command":["sleep","9999"],"env":[{"name":"A","value":"x$(B)"}]}]}}`;
  await run(
    `kubectl run two --image=busybox --overrides='${pod}'; kubectl wait --for=condition=Ready pod/two --timeout=60s`,
  );
  assert.equal(
    await run(`kubectl exec two -- sh -c 'echo $A; hostname; echo a > /tmp/f; ls /tmp'`),
    "x$(B)\ntwo\nf\n",
  );
  assert.equal(await run("kubectl exec -i two -- cat", "typed\n"), "typed\n");
  assert.equal(
    await run("kubectl exec two -- sh -c 'exit 3'"),
    "command terminated with exit code 3\n(3)",
  );
  assert.equal(
    await run("kubectl exec two -- nothing"),
    'error: failed to create task for container: exec: "nothing": executable file not found in $PATH\n(1)',
  );
});

test("a crashing container restarts with backoff, and its previous log can be read", async () => {
  await run("kubectl run bad --image=busybox -- sh -c 'echo attempt; exit 1'; sleep 25");
  assert.match(await run("kubectl get pod bad --no-headers"), /bad +0\/1 +CrashLoopBackOff +\d/);
  assert.equal(await run("kubectl logs bad --previous"), "attempt\n");
  assert.match(await run("kubectl describe pod bad"), /Back-off restarting failed container bad/);
});

test("a container that exceeds its memory limit is OOM-killed", async () => {
  const limits = `{"spec":{"containers":[{"name":"hog","image":"polinux/stress","resources":{"limits":{"memory":"100Mi"}},"command":["stress"],"args":["--vm","1","--vm-bytes","250M"]}]}}`;
  await run(
    `kubectl run hog --image=polinux/stress --restart=Never --overrides='${limits}'; sleep 8`,
  );
  assert.match(await run("kubectl get pod hog --no-headers"), /OOMKilled/);
});

test("the pull error for an unknown image lists the available images", async () => {
  await run("kubectl run typo --image=ngnix; sleep 4");
  assert.match(await run("kubectl get pod typo --no-headers"), /ErrImagePull|ImagePullBackOff/);
  assert.match(
    await run("kubectl describe pod typo"),
    /docker.io\/library\/ngnix:latest: not found\. Pods in the playground can only use .*nginx, httpd/,
  );
});

test("probes reach the simulated processes", async () => {
  const probe = `{"httpGet":{"port":80,"path":"/ready"},"periodSeconds":1}`;
  const spec = `{"spec":{"containers":[{"name":"probed","image":"nginx","readinessProbe":${probe}}]}}`;
  await run(`kubectl run probed --image=nginx --overrides='${spec}'; sleep 6`);
  assert.match(await run("kubectl get pod probed --no-headers"), /0\/1 +Running/);
  assert.match(
    await run("kubectl describe pod probed"),
    /Readiness probe failed: HTTP probe failed with statuscode: 404/,
  );
  await run("kubectl exec probed -- touch /usr/share/nginx/html/ready; sleep 3");
  assert.match(await run("kubectl get pod probed --no-headers"), /1\/1 +Running/);
});

test("the containers of a pod share a volume, and a ConfigMap becomes files", async () => {
  await run("kubectl create configmap words --from-literal=one=1");
  const containers = ["a", "b"].map((name) => ({
    name,
    image: "busybox",
    command: ["sleep", "9999"],
    volumeMounts: [
      { name: "v", mountPath: "/v" },
      { name: "v", mountPath: "/fixed", readOnly: true },
      { name: "c", mountPath: "/c" },
    ],
  }));
  const volumes = [
    { name: "v", emptyDir: {} },
    { name: "c", configMap: { name: "words" } },
  ];
  const pod = {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "pair" },
    spec: { containers, volumes },
  };
  await run(
    `kubectl apply -f - <<'EOF'\n${JSON.stringify(pod)}\nEOF\nkubectl wait --for=condition=Ready pod/pair --timeout=60s`,
  );

  await run("kubectl exec pair -c a -- sh -c 'echo shared > /v/f; echo own > /tmp/f'");
  assert.equal(
    await run("kubectl exec pair -c b -- sh -c 'cat /v/f /c/one; ls /tmp'"),
    "shared\n1",
  );
  assert.match(await run("kubectl exec pair -c b -- touch /c/x"), /Read-only file system/);

  await run("kubectl exec pair -c a -- mkdir /v/deep");
  for (const command of [
    "touch /fixed/deep/x",
    "cp /v/f /fixed/deep",
    "cp /v/f /fixed/f",
    "mkdir /fixed/deep/x",
    "rm /fixed/f",
  ]) {
    assert.match(
      await run(`kubectl exec pair -c a -- ${command}`),
      /Read-only file system/,
      command,
    );
  }
  assert.equal(
    await run("kubectl exec pair -c a -- find /fixed"),
    "/fixed\n/fixed/f\n/fixed/deep\n",
  );
});

test("files are copied into a container and back", async () => {
  await run(
    "kubectl run store --image=busybox -- sleep 9999; kubectl wait --for=condition=Ready pod/store --timeout=60s",
  );
  await run("mkdir -p /root/in/deep; echo ñ > /root/in/deep/f; echo b > /root/b");
  assert.equal(
    await run(
      "kubectl cp in store:/tmp; kubectl cp b store:/tmp/c; kubectl exec store -- cat /tmp/in/deep/f /tmp/c",
    ),
    "ñ\nb\n",
  );
  assert.equal(
    await run("kubectl cp store:/tmp/in out; cat out/deep/f; kubectl cp store:tmp/c d; cat d"),
    "tar: removing leading '/' from member names\nñ\nb\n",
  );
  assert.equal(
    await run("kubectl cp nothing store:/x"),
    "error: nothing doesn't exist in local filesystem\n(1)",
  );
  assert.match(
    await run("kubectl cp store:/nothing x"),
    /tar: \/nothing: No such file or directory\ncommand terminated with exit code 1/,
  );
});

test("ports of pods and Services are forwarded to the host", async () => {
  await run(
    "kubectl run page --image=nginx --port=80 --expose; kubectl wait --for=condition=Ready pod/page --timeout=60s",
  );
  const script =
    "kubectl port-forward service/page 8080:80 > log & sleep 1; curl -s localhost:8080 | grep title; curl -s http://[::1]:8080/x -o x; cat log";
  const output = await run(`${script}; kill $!; sleep 1; curl localhost:8080`);
  assert.deepEqual(output.replace(/\d+ ms/, "N ms").split("\n"), [
    "<title>Welcome to nginx!</title>",
    "Forwarding from 127.0.0.1:8080 -> 80",
    "Forwarding from [::1]:8080 -> 80",
    "Handling connection for 8080",
    "Handling connection for 8080",
    "curl: (7) Failed to connect to localhost port 8080 after N ms: Could not connect to server",
    "(7)",
  ]);

  assert.match(
    await run("kubectl port-forward pod/page 8080:81 & sleep 1; curl -s localhost:8080; wait $!"),
    /error: lost connection to pod\n\(1\)$/,
  );

  const taken = await run(
    "kubectl port-forward pod/page 9000:80 >log & sleep 1; kubectl port-forward pod/page 9000:80; kill $!",
  );
  assert.match(
    taken,
    /^Unable to listen on port 9000: .*[Aa]ddress already in use.*\nerror: unable to listen on any of the requested ports: \[{9000 80}\]\n$/,
  );
});

test("kubectl attach streams new output and forwards stdin", async () => {
  await run(
    "kubectl run echo --image=busybox -i --restart=Never --attach=false -- sh -c 'while read line; do echo got $line; done'",
  );
  await run("kubectl wait --for=condition=Ready pod/echo --timeout=60s");
  assert.equal(await run("kubectl attach echo -i -q", "one\ntwo\n"), "got one\ngot two\n");
  assert.match(
    await run("kubectl attach nothing"),
    /^Error from server \(NotFound\): pods "nothing" not found/,
  );
});

test("kubectl events lists events, newest last", async () => {
  await run(
    "kubectl run seen --image=nginx; kubectl wait --for=condition=Ready pod/seen --timeout=60s",
  );
  assert.match(
    await run("kubectl events --for pod/seen"),
    /^LAST SEEN +TYPE +REASON +OBJECT +MESSAGE\n\d+s +Normal +Scheduled +Pod\/seen +Successfully assigned default\/seen to worker\d\n[\s\S]*Started +Pod\/seen +Container started\n$/,
  );
  assert.equal(
    await run("kubectl events --for pod/nobody"),
    "No events found in default namespace.\n",
  );
  assert.equal(
    await run("kubectl events --for nobody"),
    "error: --for must be in resource/name form\n(1)",
  );
});

test("DockerCoins mines", async () => {
  const names = ["redis", "rng", "hasher", "worker"];
  await run(
    names
      .map((name) => `kubectl create deployment ${name} --image=dockercoins/${name}:v0.1`)
      .join("\n"),
  );
  await run(
    "kubectl expose deployment redis --port=6379; kubectl expose deployment rng --port=80; kubectl expose deployment hasher --port=80; sleep 15",
  );
  assert.match(
    await run("kubectl logs deployment/worker"),
    /units of work done, updating hash counter/,
  );
  assert.match(await run("kubectl exec deployment/redis -- redis-cli get hashes"), /^"\d+"\n$/);
});

test("kubectl edit uses the command in KUBE_EDITOR", async () => {
  await run("kubectl create configmap edited --from-literal=k=old");
  assert.equal(
    await run("export KUBE_EDITOR='sed -i s/old/new/'; kubectl edit configmap edited"),
    "configmap/edited edited\n",
  );
  assert.equal(await run("kubectl get configmap edited -o jsonpath='{.data.k}'"), "new");
  assert.equal(
    await run("KUBE_EDITOR=true; export KUBE_EDITOR; kubectl edit configmap edited"),
    "Edit cancelled, no changes made.\n",
  );
  assert.match(
    await run("EDITOR=false kubectl edit configmap edited"),
    /^error: there was a problem with the editor "false"/,
  );
});

test("kubectl top shows the resource usage of simulated processes", async () => {
  await run(
    "kubectl run busy --image=polinux/stress -- stress --vm 1 --vm-bytes 64M --cpu 1; sleep 6",
  );
  assert.match(
    await run("kubectl top pod busy"),
    /^NAME +CPU\(cores\) +MEMORY\(bytes\) *\nbusy +1000m +64Mi *\n$/,
  );
  assert.match(await run("kubectl top nodes"), /\nworker1 +\d+m +\d+% +\d+Mi +\d+% *\n/);
});

test("a container whose command doesn't exist fails with StartError, with or without a TTY", async () => {
  for (const flags of ["-i", "-it"]) {
    assert.match(
      await run(
        `kubectl run nosuch${flags} --image=busybox --rm ${flags} --restart=Never -- nosuch`,
      ),
      /terminated \(StartError\)\n.*exec: "nosuch": executable file not found in \$PATH\n\(128\)$/,
    );
  }
});

test("the control plane's pods have their components' logs, ports, restarts and readiness", async () => {
  const pods = "kubectl get pods -n kube-system --no-headers";
  assert.equal(
    (await run(pods)).match(/^(etcd|kube-[-a-z]+)-cp\d +1\/1 +Running +0 /gm)?.length,
    12,
  );
  assert.equal((await run("kubectl get cs")).match(/ Healthy /g)?.length, 5);
  assert.match(await run("kubectl exec -n kube-system etcd-cp1 -- etcdctl member list"), /cp3/);

  await run(
    "flotilla pause kube-scheduler@cp1; for n in 1 2 3; do flotilla kill kube-scheduler@cp2; sleep 7; done",
  );
  assert.match(
    await run(pods),
    /kube-scheduler-cp1 +0\/1 +Running +0 .*\nkube-scheduler-cp2 +1\/1 +Running +3 /,
  );
  assert.match(
    await run("kubectl logs -n kube-system kube-scheduler-cp2 --previous"),
    /ends: killed/,
  );

  await run("flotilla resume kube-scheduler@cp1; flotilla kill kubelet@cp3; sleep 10");
  assert.equal(
    (await run(pods)).match(/-cp3 +1\/1 +Running +0 /g)?.length,
    4,
    "a restarted kubelet adopts its static pods",
  );
});

test("pods and running nodes answer pings, and Services don't", async () => {
  await run(
    "kubectl run pinged --image=nginx --port=80 --expose; kubectl wait --for=condition=Ready pod/pinged --timeout=60s",
  );
  const ping = (host: string) => run(`kubectl exec box -- ping -c 2 -W 1 ${host}`);
  assert.match(
    await ping("$(kubectl get pod pinged -o jsonpath='{.status.podIP}')"),
    /seq=1 .*2 packets received, 0% packet loss/s,
  );
  assert.match(await ping("pinged"), /0 packets received, 100% packet loss/);
  assert.match(await ping("nobody"), /^ping: bad address 'nobody'/);
  assert.match(
    await run(
      "ping -qc 1 172.30.0.13; flotilla stop cp3; ping -qc 1 172.30.0.13; flotilla start cp3",
    ),
    / 0% packet.*100% packet/s,
  );
});

test("kubectl proxy streams watches and rejects exec, and the host reaches Services by name", async () => {
  const api = "localhost:8001/api/v1/namespaces/default";
  const withProxy = (script: string) =>
    run(`kubectl proxy >/dev/null & sleep 1; ${script}; kill $!`);
  assert.match(await withProxy(`timeout 2 curl -s '${api}/pods?watch=true'`), /"type":"ADDED"/);
  assert.equal(await withProxy(`curl -s ${api}/pods/box/exec`), "Forbidden\n");
  assert.match(await withProxy(`curl -sL ${api}/services/pinged/proxy`), /Welcome to nginx/);
  assert.match(
    await withProxy(`curl -s ${api}/pods/pinged:81/proxy/`),
    /error trying to reach service: dial tcp .*:81: connect: connection refused/,
  );
  assert.equal(
    await withProxy("kubectl proxy"),
    "error: listen tcp 127.0.0.1:8001: bind: address already in use\n",
  );
  assert.match(
    await run("curl -so page pinged.default.svc.localhost:7080; cat page"),
    /Welcome to nginx/,
  );
});
