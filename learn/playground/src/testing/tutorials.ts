// The commands of three public tutorials, with what each must show. The tests in
// tests/e2e/getting-started run them in the playground and on a real cluster.
import assert from "node:assert/strict";

export interface Step {
  /** What the user types. */
  readonly type: string;
  /** What they type instead on a real cluster without Internet access. "" skips the step there. */
  readonly onRealCluster?: string;
  /** Matches the combined stdout and stderr. */
  readonly shows?: RegExp;
  /** Whether the exit code isn't 0. */
  readonly fails?: boolean;
  /**
   * "repeat" runs the command until it shows this, "interrupt" then presses Ctrl-C, and
   * "background" leaves it in a second terminal.
   */
  readonly mode?: "repeat" | "interrupt" | "background";
  /** Lines that are typed into the command. */
  readonly input?: readonly string[];
  /** What the user replaces in the editor that the command opens. */
  readonly edit?: readonly [pattern: RegExp, replacement: string];
}

export interface Tutorial {
  readonly name: string;
  readonly steps: readonly Step[];
}

const until = (type: string, shows: RegExp, more: Partial<Step> = {}): Step => ({
  type,
  shows,
  mode: "repeat",
  ...more,
});
/** Returns a tutorial step for a command that the playground answers with a hint. */
const hinted = (type: string, hint: RegExp): Step => ({
  type,
  shows: new RegExp(`^hint: .*${hint.source}`, "m"),
  fails: true,
  onRealCluster: "",
});

const POD_NAME = `export POD_NAME="$(kubectl get pods -o go-template --template '{{range .items}}{{.metadata.name}}{{"\\n"}}{{end}}')"`;
const NODE_PORT = `export NODE_PORT="$(kubectl get services/kubernetes-bootcamp -o go-template='{{(index .spec.ports 0).nodePort}}')"`;
const CURL_NODE_PORT = 'curl http://"$(minikube ip):$NODE_PORT"';
const CURL_FROM_NODE =
  'flotilla ssh worker1 curl -sS "http://$(kubectl get node worker1 -o jsonpath={.status.addresses[0].address}):$NODE_PORT"';
const bootcamp = (version: number) =>
  new RegExp(
    `Hello Kubernetes bootcamp! \\| Running on: kubernetes-bootcamp-\\S+ \\| v=${version}`,
  );

/** https://kubernetes.io/docs/tutorials/kubernetes-basics/ */
const KUBERNETES_BASICS: readonly Step[] = [
  hinted("minikube start", /already running/),
  { type: "kubectl version", shows: /Client Version: .*Server Version: /s },
  { type: "kubectl get nodes", shows: /worker1 +Ready/ },

  // Deploy an app
  {
    type: "kubectl create deployment kubernetes-bootcamp --image=gcr.io/google-samples/kubernetes-bootcamp:v1",
    shows: /created/,
  },
  until("kubectl get deployments", /kubernetes-bootcamp +1\/1 +1 +1 /),
  { type: "kubectl proxy", mode: "background", shows: /Starting to serve on 127\.0\.0\.1:8001/ },
  { type: "curl http://localhost:8001/version", shows: /"gitVersion": ?"v1\./ },
  { type: POD_NAME },
  { type: "echo Name of the Pod: $POD_NAME", shows: /^Name of the Pod: kubernetes-bootcamp-\S+$/m },
  until(
    "curl http://localhost:8001/api/v1/namespaces/default/pods/$POD_NAME:8080/proxy/",
    bootcamp(1),
  ),

  // Explore it
  {
    type: "kubectl describe pods",
    shows: /Image: +gcr\.io\/google-samples\/kubernetes-bootcamp:v1/,
  },
  until('kubectl logs "$POD_NAME"', /App Started At: .*Total Requests: 1 /s),
  { type: 'kubectl exec "$POD_NAME" -- env', shows: /^KUBERNETES_SERVICE_PORT=443$/m },
  {
    type: "kubectl exec -ti $POD_NAME -- bash",
    input: ["cat server.js", "curl http://localhost:8080", "exit"],
    shows: new RegExp(`createServer.*${bootcamp(1).source}`, "s"),
  },

  // Expose it
  {
    type: 'kubectl expose deployment/kubernetes-bootcamp --type="NodePort" --port 8080',
    shows: /exposed/,
  },
  until(
    "kubectl describe services/kubernetes-bootcamp",
    /NodePort: +<unset> +3\d{4}\/TCP\nEndpoints: +[\d.]+:8080/,
  ),
  { type: NODE_PORT },
  until(CURL_NODE_PORT, bootcamp(1), { onRealCluster: CURL_FROM_NODE }),
  { type: "kubectl describe deployment", shows: /Labels: +app=kubernetes-bootcamp/ },
  { type: "kubectl get services -l app=kubernetes-bootcamp", shows: /NodePort/ },
  { type: 'kubectl label pods "$POD_NAME" version=v1', shows: /labeled/ },
  { type: "kubectl get pods -l version=v1", shows: /Running/ },
  { type: "kubectl delete service -l app=kubernetes-bootcamp", shows: /deleted/ },
  until(CURL_NODE_PORT, /curl: \(7\) Failed to connect/, {
    fails: true,
    onRealCluster: CURL_FROM_NODE,
  }),
  { type: "kubectl exec -ti $POD_NAME -- curl http://localhost:8080", shows: bootcamp(1) },

  // Scale it
  {
    type: 'kubectl expose deployment/kubernetes-bootcamp --type="LoadBalancer" --port 8080',
    shows: /exposed/,
  },
  { type: "kubectl get rs", shows: /kubernetes-bootcamp-\w+ +1 +1 +1 / },
  { type: "kubectl scale deployments/kubernetes-bootcamp --replicas=4", shows: /scaled/ },
  until("kubectl get pods -o wide", /( 1\/1 +Running .*){4}/s),
  { type: NODE_PORT },
  until(`for i in 1 2 3 4; do ${CURL_NODE_PORT}; done`, /Running on: (\S+) .*Running on: (?!\1)/s, {
    onRealCluster: `for i in 1 2 3 4; do ${CURL_FROM_NODE}; done`,
  }),
  { type: "kubectl scale deployments/kubernetes-bootcamp --replicas=2", shows: /scaled/ },
  until("kubectl get deployments", / 2\/2 /),

  // Update it
  {
    type: "kubectl set image deployments/kubernetes-bootcamp kubernetes-bootcamp=docker.io/jocatalin/kubernetes-bootcamp:v2",
    shows: /updated/,
  },
  {
    type: "kubectl rollout status deployments/kubernetes-bootcamp",
    shows: /successfully rolled out/,
  },
  until(CURL_NODE_PORT, bootcamp(2), { onRealCluster: CURL_FROM_NODE }),
  {
    type: "kubectl set image deployments/kubernetes-bootcamp kubernetes-bootcamp=gcr.io/google-samples/kubernetes-bootcamp:v10",
  },
  until("kubectl get pods", /ImagePullBackOff/),
  // kubectl 1.36 only shows events by default if it describes a single object.
  {
    type: "kubectl describe pods --show-events",
    shows: /Failed to pull image "gcr\.io\/google-samples\/kubernetes-bootcamp:v10"/,
  },
  { type: "kubectl rollout undo deployments/kubernetes-bootcamp", shows: /rolled back/ },
  until("kubectl get deployments", / 2\/2 +2 +2 /),
  {
    type: "kubectl delete deployments/kubernetes-bootcamp services/kubernetes-bootcamp",
    shows: /deleted.*deleted/s,
  },
];

/** https://kubernetes.io/docs/tutorials/hello-minikube/ */
const HELLO_MINIKUBE: readonly Step[] = [
  hinted("minikube dashboard --url", /This page is the dashboard/),
  {
    type: "kubectl create deployment hello-node --image=registry.k8s.io/e2e-test-images/agnhost:2.53 -- /agnhost netexec --http-port=8080",
  },
  until("kubectl get deployments", /hello-node +1\/1/),
  until("kubectl get events", /Started +pod\/hello-node-/),
  { type: "kubectl config view", shows: /current-context: / },
  until(
    "kubectl logs $(kubectl get pods -l app=hello-node -o name)",
    /Started HTTP server on port 8080/,
  ),
  {
    type: "kubectl expose deployment hello-node --type=LoadBalancer --port=8080",
    shows: /exposed/,
  },
  { type: "kubectl get services", shows: /hello-node +LoadBalancer .* 8080:3\d{4}\/TCP/ },
  until("minikube service hello-node", /NOW: \d{4}-/, {
    onRealCluster: 'curl "$(flotilla service hello-node --url)"',
  }),
  hinted("minikube addons enable metrics-server", /kubectl top/),
  until(
    "kubectl get pod,svc -n kube-system",
    /pod\/etcd-cp1 +1\/1 .*pod\/kube-apiserver-cp1 +1\/1 .*pod\/kube-scheduler-cp1 +1\/1 /s,
  ),
  until("kubectl top pods", /hello-node-\S+ +\d+m +\d+Mi/),
  { type: "kubectl delete service hello-node", shows: /deleted/ },
  { type: "kubectl delete deployment hello-node", shows: /deleted/ },
  hinted("minikube stop", /Reload/),
];

const PING = /^64 bytes from [\d.]+: seq=\d+ ttl=\d+ time=/m;
const ROLLOUT_PATCH = `kubectl patch deployment worker -p "
spec:
  template:
    spec:
      containers:
      - name: worker
        image: $USERNAME/worker:latest
  strategy:
    rollingUpdate:
      maxUnavailable: 0
      maxSurge: 3
  minReadySeconds: 10
"`;

/**
 * https://training.play-with-kubernetes.com/kubernetes-workshop/. It was written for kubectl 1.9,
 * whose `run` created Deployments, so some of its commands fail on every current cluster. Those are
 * followed by what their hints suggest.
 */
const WORKSHOP: readonly Step[] = [
  hinted("kubeadm init --apiserver-advertise-address 127.0.0.1", /already running/),
  hinted(
    `kubectl apply -n kube-system -f "https://cloud.weave.works/k8s/net?k8s-version=$(kubectl version | base64 |tr -d '\\n')"`,
    /Skip/,
  ),
  hinted("git clone https://github.com/dockersamples/dockercoins", /no Internet access/),
  hinted("docker-compose up", /USERNAME=dockercoins/),

  // First contact with kubectl
  { type: "kubectl get no -o yaml", shows: /^kind: List$/m },
  {
    type: 'kubectl get nodes -o json | jq ".items[] | {name:.metadata.name} + .status.capacity"',
    shows: /{\n {2}"name": "worker1",\n {2}"cpu": /,
  },
  { type: "kubectl get services", shows: /kubernetes +ClusterIP +[\d.]+ / },
  hinted("curl -k https://10.96.0.1", /flotilla ssh cp1 curl/),
  {
    type: "flotilla ssh cp1 curl -k https://10.96.0.1",
    // The Service CIDR is another one if the host uses this one.
    onRealCluster:
      "flotilla ssh cp1 curl -k https://$(kubectl get service kubernetes -o jsonpath={.spec.clusterIP})",
    shows: /system:anonymous/,
  },
  { type: "kubectl get namespaces", shows: /kube-system +Active/ },
  { type: "kubectl -n kube-system get pods", shows: /kube-controller-manager-cp1 / },

  // Running containers
  {
    type: "kubectl run pingpong --image alpine ping 8.8.8.8",
    onRealCluster: "kubectl run pingpong --image alpine ping 127.0.0.1",
  },
  until("kubectl logs pingpong", PING),
  hinted("kubectl logs deploy/pingpong", /kubectl create deployment pingpong/),
  {
    type: "kubectl create deployment pingpong --image alpine -- ping 8.8.8.8",
    onRealCluster: "kubectl create deployment pingpong --image alpine -- ping 127.0.0.1",
  },
  until("kubectl get all", /deployment\.apps\/pingpong +1\/1 .*replicaset\.apps\/pingpong-/s),
  {
    type: "kubectl logs deploy/pingpong --tail 1 --follow",
    mode: "interrupt",
    shows: /seq=.*seq=/s,
  },
  { type: "kubectl scale deploy/pingpong --replicas 8", shows: /scaled/ },
  { type: "kubectl get pods -w", mode: "interrupt", shows: /(pingpong-\S+ +1\/1 +Running.*){8}/s },
  until("kubectl logs -l app=pingpong --tail 1", /(64 bytes from .*\n){8}/),
  { type: "kubectl delete deploy/pingpong pod/pingpong --now", shows: /deleted/ },

  // Exposing containers
  hinted("kubectl run elastic --image=elasticsearch:2 --replicas=4", /kubectl create deployment/),
  { type: "kubectl create deployment elastic --image=elasticsearch:2 --replicas=4" },
  { type: "kubectl expose deploy/elastic --port 9200", shows: /exposed/ },
  { type: "IP=$(kubectl get svc elastic -o go-template --template '{{ .spec.clusterIP }}')" },
  hinted("curl http://$IP:9200/", /flotilla ssh cp1 curl/),
  until("flotilla ssh cp1 curl http://$IP:9200/", /"cluster_name" : "elasticsearch"/),
  { type: "kubectl delete deploy/elastic", shows: /deleted/ },

  // DockerCoins
  { type: "export USERNAME=dockercoins" },
  hinted("docker-compose -f dockercoins.yml build", /skip this step/),
  { type: "kubectl create deployment redis --image=redis" },
  {
    type: "for SERVICE in hasher rng webui worker; do\nkubectl create deployment $SERVICE --image=$USERNAME/$SERVICE\ndone",
  },
  until("kubectl logs deploy/worker", /in work loop: /),
  { type: "kubectl expose deployment redis --port 6379" },
  { type: "kubectl expose deployment rng --port 80" },
  { type: "kubectl expose deployment hasher --port 80" },
  {
    type: "kubectl logs deploy/worker --follow",
    mode: "interrupt",
    shows: /units of work done, updating hash counter/,
  },
  { type: "kubectl create service nodeport webui --tcp=80 --node-port=30001", shows: /created/ },
  until("open $(flotilla service webui --url)", /hashes per second/, {
    onRealCluster: 'curl "$(flotilla service webui --url)"',
  }),
  { type: "kubectl scale deploy/worker --replicas=10", shows: /scaled/ },
  {
    type: "watch kubectl get deployments",
    mode: "interrupt",
    shows: /worker +10\/10/,
    onRealCluster: "kubectl get deployments -w",
  },

  // DaemonSets, labels and selectors
  hinted("kubectl get deploy/rng -o yaml --export >rng.yml", /Leave it out/),
  { type: "kubectl get deploy/rng -o yaml >rng.yml" },
  { type: "vi rng.yml", edit: [/^kind: Deployment$/m, "kind: DaemonSet"] },
  { type: "kubectl apply -f rng.yml", fails: true, shows: /unknown field "spec\.replicas"/ },
  { type: "kubectl apply -f rng.yml --validate=false", shows: /daemonset\.apps\/rng created/ },
  until("kubectl get all", /daemonset\.apps\/rng +([23]) +\1 +\1 /),
  until("kubectl logs -l app=rng --tail 1", /(.+\n){3}/),
  { type: "kubectl describe rs -l app=rng", shows: /Selector: +app=rng,pod-template-hash=/ },
  {
    type: "kubectl edit daemonset rng",
    edit: [/^ {8}app: rng$/m, '$&\n        isactive: "yes"'],
    shows: /daemonset\.apps\/rng edited/,
  },
  {
    type: "kubectl edit service rng",
    edit: [/^ {2}selector:$/m, '$&\n    isactive: "yes"'],
    shows: /service\/rng edited/,
  },
  until("kubectl get pods -l isactive=yes", /(rng-\w+ +1\/1 +Running.*){2}/s),

  // Rolling updates
  { type: "export TAG=v0.2" },
  { type: "kubectl set image deploy worker worker=$USERNAME/worker:$TAG", shows: /updated/ },
  { type: "kubectl rollout status deploy worker", shows: /successfully rolled out/ },
  { type: "export TAG=v0.3" },
  { type: "kubectl set image deploy worker worker=$USERNAME/worker:$TAG", shows: /updated/ },
  {
    type: "kubectl rollout status deploy worker",
    mode: "interrupt",
    shows: /5 out of 10 new replicas have been updated/,
  },
  { type: "kubectl rollout undo deploy worker", shows: /rolled back/ },
  { type: "kubectl rollout status deploy worker", shows: /successfully rolled out/ },
  { type: ROLLOUT_PATCH, shows: /patched/ },
  { type: "kubectl rollout status deployment worker", shows: /successfully rolled out/ },
];

export const TUTORIALS: readonly Tutorial[] = [
  { name: "Kubernetes Basics", steps: KUBERNETES_BASICS },
  { name: "Hello Minikube", steps: HELLO_MINIKUBE },
  { name: "the Play with Kubernetes workshop", steps: WORKSHOP },
];

export interface RunningCommand {
  /** The command's output so far, with "\n" as line ends. */
  readonly output: string;
  /** The command's exit code, or undefined while it runs. */
  readonly code: number | undefined;
  interrupt(): void;
}

/** A user's terminals. Variables persist between the commands of the first one. */
export interface TutorialUser {
  start(step: Step): RunningCommand;
  /**
   * Lets time pass until the condition holds.
   * @throws Error after a timeout
   */
  waitUntil(what: () => string, condition: () => boolean): Promise<void>;
  /** Lets time pass before a command is repeated. */
  pause(): Promise<void>;
}

const MAX_ATTEMPTS = 60;

/**
 * Runs a tutorial's steps as a user would.
 * @throws Error if a step doesn't show what it should
 */
export async function followTutorial(steps: readonly Step[], user: TutorialUser): Promise<void> {
  const background: RunningCommand[] = [];
  try {
    for (const step of steps) {
      const { shows = /^/, fails = false, mode } = step;
      for (let attempt = 1; ; attempt++) {
        const command = user.start(step);
        const describe = () =>
          `$ ${step.type}\n${command.output}(exit code ${command.code}; expected ${shows})`;
        const hasExited = () => command.code !== undefined;
        if (mode === "background" || mode === "interrupt") {
          background.push(command);
          await user.waitUntil(describe, () => hasExited() || shows.test(command.output));
          assert.ok(!hasExited(), describe());
          if (mode === "background") break;
          command.interrupt();
          await user.waitUntil(describe, hasExited);
          break;
        }

        await user.waitUntil(describe, hasExited);
        if (shows.test(command.output) && (command.code !== 0) === fails) break;
        assert.ok(mode === "repeat" && attempt < MAX_ATTEMPTS, describe());
        await user.pause();
      }
    }
  } finally {
    for (const command of background) if (command.code === undefined) command.interrupt();
  }
}
