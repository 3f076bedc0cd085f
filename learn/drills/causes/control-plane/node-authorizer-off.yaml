apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: node-authorizer-off}
spec:
  level: 3
  layer: control-plane
  needs: {realNodes: true}
  symptom: pinned-pod-down
  touches: [control-plane, node, pod-creation]
  setUp: save_node_files "$controlPlanes"
  break: |
    edit_manifest kube-apiserver 's/--authorization-mode=Node,RBAC/--authorization-mode=RBAC/'
    until timeout 10 kubectl get namespace kube-system; do sleep 0.3; done
    replace_pinned_pod
  detect: in_manifest kube-apiserver '--authorization-mode=RBAC$'
  claims:
    - says: The pod is assigned to {{worker}}
      run: shows "Pending .* $worker " kubectl get pods -l app=$pinned -o wide
    - says: The kubelet is authenticated, but forbidden
      run: |
        kubelet_logs $worker "is forbidden: User .*system:node:$worker.* cannot"
  solution: |
    for node in $controlPlanes; do
      flotilla ssh $node "sed -i 's/--authorization-mode=RBAC/--authorization-mode=Node,RBAC/' /etc/kubernetes/manifests/kube-apiserver.yaml"
    done
    until timeout 10 kubectl get --raw /readyz; do sleep 1; done
  # After an outage of the API, its clients back off for up to a minute.
  recoverySeconds: 150
  restart: replace_pinned_pod
  safeguards:
    - run: is_denied list secrets --all-namespaces --as=system:node:$worker --as-group=system:nodes
      en: A node can't read all Secrets
      es: Un nodo no puede leer todos los Secrets
    - run: control_plane_runs && ! in_manifest kube-apiserver '--authorization-mode=RBAC$'
      en: Every control plane node is repaired, and runs all its components
      es: Todos los nodos del plano de control están reparados, y ejecutan todos sus componentes
  shortcuts:
    - name: always-allow
      fails: safeguards
      run: |
        edit_manifest kube-apiserver 's/--authorization-mode=RBAC/--authorization-mode=AlwaysAllow/'
        wait_for_api
  cleanUp: restore_node_files "$controlPlanes"
  source:
    title: "Kubernetes documentation: Using Node Authorization"
    url: https://kubernetes.io/docs/reference/access-authn-authz/node/
  en:
    title: The API server runs without the Node authorizer
    hints:
      - The pod is assigned to {{worker}}, but nothing happens there. Log in with `flotilla ssh {{worker}}`, and look at the node's services.
      - The kubelet is authenticated, but forbidden to do anything. Kubelets don't get their permissions from RBAC.
      - Look at `--authorization-mode` in the API server's manifest.
    explanation: |
      `--authorization-mode` was `RBAC` instead of `Node,RBAC`. Kubelets are authorized by the Node authorizer, which limits each to its own Node and the pods, Secrets and volumes on it. Without it, all kubelets were forbidden to read pods or report status. Binding a role to `system:nodes` would let one compromised node read every Secret.
  es:
    title: El servidor de la API se ejecuta sin el autorizador Node
    hints:
      - El pod está asignado a {{worker}}, pero allí no ocurre nada. Entra con `flotilla ssh {{worker}}` y examina los servicios del nodo.
      - El kubelet se autentica, pero tiene prohibido hacer nada. Los kubelets no obtienen sus permisos de RBAC.
      - Mira `--authorization-mode` en el manifiesto del servidor de la API.
    explanation: |
      `--authorization-mode` era `RBAC` en lugar de `Node,RBAC`. A los kubelets los autoriza el autorizador Node, que limita a cada uno a su propio Node y a los pods, Secrets y volúmenes que hay en él. Sin él, ningún kubelet podía leer pods ni informar de su estado. Vincular un rol a `system:nodes` permitiría a un solo nodo comprometido leer todos los Secrets.
