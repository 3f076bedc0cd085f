// Asks the cluster's NetworkPolicies about connections that no pod of a drill can try, such as those
// from another namespace, or to a port on which nothing listens.
import type { KubeObject, Namespace, NetworkPolicy, Pod } from "@flotilla/api";
import { namespaceLabels, PolicyModel, parsePolicy } from "@flotilla/kube-proxy/network-policy";
import type { Program } from "@flotilla/shell";

/** Addresses from the ranges for documentation (RFC 5737). */
const CLIENT = "192.0.2.1";
const SERVER = "198.51.100.1";
const QUESTION = /^(ingress|egress) (\S+) (\S+) (\d+)$/;

/**
 * Returns whether one side's policies allow a TCP connection.
 * @param question "ingress|egress CLIENT SERVER PORT". Client and server are `internet`, or
 *   NAMESPACE/APP for a pod with that label `app`. Neither the pod nor its namespace needs to exist.
 * @param objects the policies, the namespaces and the pods
 * @throws Error if the question has another form
 */
function isAllowed(question: string, objects: readonly KubeObject[]): boolean {
  const [, direction, client = "", server = "", port] = QUESTION.exec(question) ?? [];
  if (direction !== "ingress" && direction !== "egress") {
    throw new Error(`"${question}" is not: ingress|egress CLIENT SERVER PORT`);
  }

  const ofKind = <T>(kind: string) => objects.filter((object) => object.kind === kind) as T[];
  const namespaces = namespaceLabels(ofKind<Namespace>("Namespace"));
  const toPod = (name: string, address: string) => {
    if (name === "internet") return [];
    const [namespace = "", app = ""] = name.split("/");
    if (!namespaces.has(namespace)) {
      namespaces.set(namespace, { "kubernetes.io/metadata.name": namespace });
    }
    // A learner's policy may select other labels of the same pods.
    const existing = ofKind<Pod>("Pod").find(
      ({ metadata }) => metadata.namespace === namespace && metadata.labels?.["app"] === app,
    );
    const labels = existing?.metadata.labels ?? { app };
    return [{ namespace, labels, node: "", ips: [address], ports: [] }];
  };

  const model = new PolicyModel({
    policies: ofKind<NetworkPolicy>("NetworkPolicy").map(parsePolicy),
    pods: [...toPod(client, CLIENT), ...toPod(server, SERVER)],
    namespaces,
  });
  const connection = { client: CLIENT, server: SERVER, port: Number(port) };
  return model.allows(direction, { ...connection, protocol: "TCP" });
}

/**
 * The command `policies-block QUESTION...` of a drill's scripts. It reads a List of objects from its
 * input, prints the questions whose connections are allowed, and then exits with 1.
 */
export const policiesBlock: Program = {
  names: ["policies-block"],
  async run({ args, input, output }) {
    const { items } = JSON.parse(await input.all()) as { items: KubeObject[] };
    const allowed = args.filter((question) => isAllowed(question, items));
    for (const question of allowed) output.write(`allowed: ${question}\n`);
    return allowed.length > 0 ? 1 : 0;
  },
};
