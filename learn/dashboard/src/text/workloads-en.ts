import type { RequestServed, TraceStep } from "@flotilla/recording";

/** The step's object, the node that it names, and the request that is followed. */
type Explain = (step: { name: string; node: string; request: RequestServed }) => string;

const steps: Record<TraceStep["what"], Explain> = {
  received: ({ node, request }) =>
    `The API server on ${node} receives the ${request.verb} request from ${request.client}. It authenticates and authorizes it, and runs admission and validation.`,
  written: ({ name, request }) =>
    `etcd commits ${name}, and the API server responds with status ${request.code}. For ${request.client}, that is all. The rest is done by components that watch the API.`,
  "replicaset-created": ({ name }) =>
    `The Deployment controller finds no ReplicaSet for this pod template, so it creates ${name}.`,
  "replicaset-scaled": ({ name }) =>
    `The Deployment controller changes the number of replicas of the ReplicaSet ${name}.`,
  created: ({ name }) =>
    `A controller counts fewer pods than desired, and creates the pod ${name}. So far, that is only an object without a node.`,
  scheduled: ({ name, node }) =>
    `The scheduler sees a pod without a node. It filters and scores the nodes, and binds ${name} to ${node}.`,
  "image-pulled": ({ name }) =>
    `The kubelet sees that ${name} is bound to its node. Its container runtime pulls the image, unless the node has it already.`,
  "container-started": ({ name }) =>
    `The container runtime starts the container of ${name}, and the kubelet reports that in the pod's status.`,
  ready: ({ name }) =>
    `The kubelet marks ${name} as ready: its containers run, and their readiness probes succeed if they have any.`,
  endpoint: ({ name }) =>
    `The EndpointSlice controller adds the pod to the endpoints of the Service ${name}. Now kube-proxy can send it traffic.`,
  deleted: ({ name }) =>
    `The pod ${name} is no longer wanted. Once its kubelet has stopped its containers, it is removed from the API.`,
};

/** The strings of the workloads view. workloads-es.ts has the Spanish ones. */
export const workloadsEn = {
  title: "Workloads and Services",
  about:
    "Each workload with its pods, its Services, and → what it calls. Click one for its objects.",
  userNamespaces: "All namespaces but kube-*",
  none: "There are no workloads here. Create one, and watch its pods start.",
  ready: (ready: number, desired: number) => `${ready}/${desired} ready`,
  completed: (completed: number, desired: number) => `${completed}/${desired} completed`,
  revision: (revision: number) => `revision ${revision}`,
  restarts: (count: number) => (count === 1 ? "1 restart" : `${count} restarts`),
  noWorkload: (namespace: string) => `No workload · ${namespace}`,
  noPods: (namespace: string) => `No pod in ${namespace} is an endpoint of this Service.`,
  failing: "(failing)",
  headless: "headless",
  morePods: (count: number) => `and ${count.toLocaleString("en")} more`,
  notReady: "not ready",
  endpoint: "endpoint",
  endpoints: (count: number) =>
    count === 0 ? "no endpoints" : count === 1 ? "1 endpoint" : `${count} endpoints`,
  rate: (perSecond: number) =>
    `${perSecond.toLocaleString("en", { maximumFractionDigits: perSecond < 10 ? 1 : 0 })} conn/s`,
  follow: "Follow the last change",
  followHint: "Replays the last request that changed this workload, from component to component",
  causality:
    "The lines show cause and effect, not calls. Components only watch and write the API, and only the API server talks to etcd.",
  back: "Back to the workloads",
  steps,
};
