/**
 * Commands of the recorded sessions whose output can't be the same in a cluster that only exists in
 * memory, each with the reason.
 */
export const DIFFERENCES: readonly (readonly [command: RegExp, reason: string])[] = [
  [
    /kubectl logs |kubectl exec |kubectl top |-i --rm|--raw|get events|app!=web/,
    "no programs run in the containers",
  ],
  [/=Failed pod\/web|terminated\.reason|busybox=nowhere/, "no container and no image fails"],
  [
    /k8s-app=kube-dns|api-versions|api-resources --namespaced|kubectl get node|drain worker1$/,
    "the cluster has no addons, and its nodes have no roles",
  ],
  [
    /kube-root-ca|service,configmap --all|auth whoami|create token robot|csr/,
    "the cluster has no certificates and signs no tokens",
  ],
  [
    /kubectl get pods -o wide|drain worker1 --ignore|kubectl get secrets$/,
    "pods may also run on cp1, and openssl is missing",
  ],
  [
    /kubectl diff[\s\S]*kind: Widget/,
    "an editor that is a shell script can't run here, so the widget hasn't been edited before",
  ],
  [/kubectl get namespaces$/, "the sessions share a cluster"],
];
