apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: scheduler-manifest-moved}
spec:
  level: 1
  layer: control-plane
  needs: {realNodes: true}
  symptom: replicas-missing
  touches: [control-plane, pod-creation]
  setUp: save_node_files "$controlPlanes"
  break: |
    on_control_planes 'mv /etc/kubernetes/manifests/kube-scheduler.yaml /etc/kubernetes'
    wait_until_stopped kube-scheduler
    kubectl delete pod $(api_pod) --wait=false
  detect: |
    on_any "$controlPlanes" '! grep -q "name: kube-scheduler" /etc/kubernetes/manifests/*'
  claims:
    - says: The new pod is Pending and has no events at all
      run: is_pending_without_events
    - says: There is no scheduler in `kube-system`
      run: lacks kube-scheduler kubectl get pods -n kube-system
  solution: |
    for node in $controlPlanes; do
      flotilla ssh $node 'mv /etc/kubernetes/kube-scheduler.yaml /etc/kubernetes/manifests'
    done
  safeguards:
    - run: control_plane_runs
      en: Every control plane node is repaired, and runs all its components
      es: Todos los nodos del plano de control están reparados, y ejecutan todos sus componentes
  shortcuts:
    - name: set-node-names
      fails: safeguards
      run: |
        for workload in deployment/$web deployment/$api statefulset/$db; do patch_pods $workload '{"nodeName":"'$(db_node)'"}'; done
        kubectl delete pods --field-selector status.phase=Pending
  cleanUp: restore_node_files "$controlPlanes"
  source:
    title: "CKA curriculum: Troubleshoot cluster components"
    url: https://github.com/cncf/curriculum
  en:
    title: The scheduler's manifest was moved out of the static pod directory
    hints:
      - The new pod is Pending and has no events at all. Which component should have acted on it?
      - "There is no scheduler in `kube-system`. It is a static pod: look around `/etc/kubernetes` on a control plane node."
    explanation: |
      `kube-scheduler.yaml` was in `/etc/kubernetes` instead of `/etc/kubernetes/manifests`. Moving a manifest away is the usual way to stop a static pod, and someone forgot to move it back. A Pending pod without a FailedScheduling event means that no scheduler has looked at it. Setting `nodeName` bypasses the scheduler, but only for that workload.
  es:
    title: El manifiesto del planificador se sacó del directorio de pods estáticos
    hints:
      - El pod nuevo está en Pending y no tiene ningún evento. ¿Qué componente debería haber actuado?
      - "No hay ningún planificador en `kube-system`. Es un pod estático: mira en `/etc/kubernetes` de un nodo del plano de control."
    explanation: |
      `kube-scheduler.yaml` estaba en `/etc/kubernetes` en lugar de en `/etc/kubernetes/manifests`. Sacar un manifiesto es la forma habitual de detener un pod estático, y alguien olvidó devolverlo. Un pod en Pending sin un evento FailedScheduling significa que ningún planificador lo ha examinado. Fijar `nodeName` evita el planificador, pero solo para esa carga de trabajo.
