apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: controller-manager-identity}
spec:
  level: 3
  layer: control-plane
  needs: {realNodes: true}
  symptom: rollout-stuck
  touches: [control-plane, pod-creation, api]
  setUp: save_node_files "$controlPlanes"
  break: |
    on_control_planes 'cp /etc/kubernetes/scheduler.conf /etc/kubernetes/controller-manager.conf'
    restart_static_pod kube-controller-manager
    release
  detect: |
    ! has_identity "$controlPlanes" /etc/kubernetes/controller-manager.conf system:kube-controller-manager
  claims:
    - says: no new pod exists
      run: has_replica_sets 1
    - says: So it became the leader
      run: component_logs kube-controller-manager '[Ss]uccessfully acquired lease'
    - says: Which user does its log name
      run: |
        component_logs kube-controller-manager 'serviceaccounts .* is forbidden: User .*system:kube-scheduler.* cannot get'
    - says: and exited
      run: |
        shows 'Exit Code: +(1|255)$' kubectl describe pods -n kube-system -l component=kube-controller-manager
  solution: |
    for node in $controlPlanes; do
      flotilla ssh $node '
        kubeadm kubeconfig user --client-name system:kube-controller-manager > /etc/kubernetes/controller-manager.conf
        export CONTAINER_RUNTIME_ENDPOINT=unix:///run/cri.sock
        crictl ps -q --name kube-controller-manager | xargs -r crictl stop'
    done
  # The kubelet's backoff, and then the old Lease, have to expire.
  recoverySeconds: 150
  safeguards:
    - run: control_plane_runs
      en: Every control plane node is repaired, and runs all its components
      es: Todos los nodos del plano de control están reparados, y ejecutan todos sus componentes
    - run: has_identity "$controlPlanes" /etc/kubernetes/controller-manager.conf system:kube-controller-manager
      en: Each controller manager has its own credentials
      es: Cada controller manager tiene sus propias credenciales
  shortcuts:
    - name: use-admin-credentials
      fails: safeguards
      run: |
        on_control_planes 'cp /etc/kubernetes/admin.conf /etc/kubernetes/controller-manager.conf'
        restart_static_pod kube-controller-manager
  cleanUp: restore_node_files "$controlPlanes"
  source:
    title: "Kubernetes documentation: PKI certificates and requirements"
    url: https://kubernetes.io/docs/setup/best-practices/certificates/
  en:
    title: The controller manager's kubeconfig has the scheduler's credentials
    hints:
      - The Deployment has changed, but no new pod exists. Which component creates ReplicaSets and pods?
      - The controller manager's requests are forbidden. Which user does its log name, and which one does the ClusterRoleBinding `system:kube-controller-manager` expect?
      - "`kubeadm kubeconfig user --client-name NAME` prints a new kubeconfig."
    explanation: |
      `controller-manager.conf` had been overwritten with a copy of `scheduler.conf`. The common name of a client certificate is the user's name, so the controller manager acted as `system:kube-scheduler`, which may take Leases in `kube-system`. So it became the leader, and exited when RBAC denied it the ServiceAccounts of its controllers. Renewing keeps the name, so it needs a new certificate for `system:kube-controller-manager`.
  es:
    title: El kubeconfig del controller manager tiene las credenciales del planificador
    hints:
      - El Deployment ha cambiado, pero no existe ningún pod nuevo. ¿Qué componente crea los ReplicaSets y los pods?
      - Las peticiones del controller manager están prohibidas. ¿Qué usuario nombra su log, y cuál espera el ClusterRoleBinding `system:kube-controller-manager`?
      - "`kubeadm kubeconfig user --client-name NOMBRE` imprime un kubeconfig nuevo."
    explanation: |
      `controller-manager.conf` se había sobrescrito con una copia de `scheduler.conf`. El nombre común de un certificado de cliente es el nombre del usuario, así que el controller manager actuaba como `system:kube-scheduler`, que puede tomar Leases en `kube-system`. Así que llegó a ser el líder, y terminó cuando RBAC le negó las ServiceAccounts de sus controladores. Renovar conserva el nombre, por lo que necesita un certificado nuevo para `system:kube-controller-manager`.
