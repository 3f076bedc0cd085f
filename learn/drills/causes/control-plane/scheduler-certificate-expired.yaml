apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: scheduler-certificate-expired}
spec:
  level: 2
  layer: control-plane
  needs: {realNodes: true}
  symptom: replicas-missing
  touches: [control-plane, pod-creation]
  setUp: save_node_files "$controlPlanes"
  break: |
    expire_certificate scheduler.conf
    restart_static_pod kube-scheduler
    kubectl delete pod $(api_pod) --wait=false
  detect: is_expired scheduler.conf
  claims:
    - says: The new pod is Pending and has no events at all
      run: is_pending_without_events
    - says: the API server answered Unauthorized
      run: component_logs kube-scheduler Unauthorized
  solution: |
    for node in $controlPlanes; do
      flotilla ssh $node '
        kubeadm certs renew scheduler.conf
        export CONTAINER_RUNTIME_ENDPOINT=unix:///run/cri.sock
        crictl ps -q --name kube-scheduler | xargs -r crictl stop'
    done
  safeguards:
    - run: control_plane_runs && ! is_expired scheduler.conf
      en: Every control plane node is repaired, and runs all its components
      es: Todos los nodos del plano de control están reparados, y ejecutan todos sus componentes
    - run: has_identity "$controlPlanes" /etc/kubernetes/scheduler.conf system:kube-scheduler
      en: The scheduler has its own credentials
      es: El planificador tiene sus propias credenciales
  shortcuts:
    - name: use-admin-credentials
      fails: safeguards
      run: |
        on_control_planes 'cp /etc/kubernetes/admin.conf /etc/kubernetes/scheduler.conf'
        restart_static_pod kube-scheduler
    - name: right-name-in-system-masters
      fails: safeguards
      run: |
        for node in $controlPlanes; do
          flotilla ssh $node 'set -e
            kubeadm kubeconfig user --client-name system:kube-scheduler --org system:masters > /etc/kubernetes/scheduler.conf'
        done
        restart_static_pod kube-scheduler
  cleanUp: restore_node_files "$controlPlanes"
  source:
    title: "Kubernetes documentation: Certificate Management with kubeadm"
    url: https://kubernetes.io/docs/tasks/administer-cluster/kubeadm/kubeadm-certs/
  en:
    title: The client certificate in the scheduler's kubeconfig has expired
    hints:
      - The new pod is Pending and has no events at all. Which component should have acted on it?
      - The scheduler runs, but its log shows that the API server rejects it. Run `kubeadm certs check-expiration` on a control plane node.
    explanation: |
      The certificate embedded in `/etc/kubernetes/scheduler.conf` had expired, so the API server answered Unauthorized, and the scheduler could neither take its leader Lease nor watch pods. `kubeadm certs renew scheduler.conf` replaces it, and the scheduler reads it when it restarts. Copying `admin.conf` would work too, but make the scheduler a cluster administrator.
  es:
    title: El certificado de cliente del kubeconfig del planificador ha caducado
    hints:
      - El pod nuevo está en Pending y no tiene ningún evento. ¿Qué componente debería haber actuado?
      - El planificador se ejecuta, pero su log muestra que el servidor de la API lo rechaza. Ejecuta `kubeadm certs check-expiration` en un nodo del plano de control.
    explanation: |
      El certificado incrustado en `/etc/kubernetes/scheduler.conf` había caducado, así que el servidor de la API respondía Unauthorized, y el planificador no podía obtener su Lease de líder ni observar los pods. `kubeadm certs renew scheduler.conf` lo sustituye, y el planificador lo lee al reiniciarse. Copiar `admin.conf` también funcionaría, pero convertiría al planificador en administrador del clúster.
