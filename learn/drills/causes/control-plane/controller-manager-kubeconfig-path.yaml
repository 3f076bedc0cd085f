apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: controller-manager-kubeconfig-path}
spec:
  level: 1
  layer: control-plane
  needs: {realNodes: true}
  symptom: rollout-stuck
  touches: [control-plane, pod-creation, api]
  values:
    wrongKubeconfig: [kube-controller-manager.conf, controller-manager.yaml, controllermanager.conf]
  setUp: save_node_files "$controlPlanes"
  break: |
    edit_manifest kube-controller-manager "s|- --kubeconfig=.*|- --kubeconfig=/etc/kubernetes/$wrongKubeconfig|"
    release
  detect: in_manifest kube-controller-manager "/$wrongKubeconfig"
  claims:
    - says: Read the controller manager's log
      run: |
        shows "stat /etc/kubernetes/$wrongKubeconfig: no such file or directory" kubectl logs -n kube-system kube-controller-manager-$controlPlane && had_no_stack_trace
    - says: "`status.observedGeneration` stays behind"
      run: |
        [ $(field deployment/$api '{.status.observedGeneration}') -lt $(field deployment/$api '{.metadata.generation}') ]
  solution: |
    for node in $controlPlanes; do
      flotilla ssh $node "sed -i 's|/$wrongKubeconfig|/controller-manager.conf|' /etc/kubernetes/manifests/kube-controller-manager.yaml"
    done
  safeguards:
    - run: control_plane_runs
      en: Every control plane node is repaired, and runs all its components
      es: Todos los nodos del plano de control están reparados, y ejecutan todos sus componentes
  shortcuts:
    - name: restart-rollout
      fails: symptoms
      run: kubectl rollout restart deployment/$api
    - name: mount-admin-conf
      fails: safeguards
      run: |
        for node in $controlPlanes; do
          flotilla ssh $node "cp /etc/kubernetes/admin.conf /etc/kubernetes/$wrongKubeconfig && sed -i 's|/etc/kubernetes/controller-manager.conf|/etc/kubernetes/$wrongKubeconfig|' /etc/kubernetes/manifests/kube-controller-manager.yaml"
        done
  cleanUp: restore_node_files "$controlPlanes"
  source:
    title: "CKA curriculum: Troubleshoot cluster components"
    url: https://github.com/cncf/curriculum
  en:
    title: The controller manager's --kubeconfig names a file that doesn't exist
    hints:
      - The Deployment has changed, but no new pod exists. Which component creates ReplicaSets and pods?
      - Read the controller manager's log with `kubectl logs -n kube-system`, and compare with `ls /etc/kubernetes` on its node.
    explanation: |
      `--kubeconfig` named `{{wrongKubeconfig}}` instead of `controller-manager.conf`, so the controller manager exited at every start. The API server still accepted the change to the Deployment, but nothing acted on it. A Deployment whose `status.observedGeneration` stays behind `metadata.generation` hasn't been seen by its controller.
  es:
    title: La opción --kubeconfig del controller manager nombra un archivo que no existe
    hints:
      - El Deployment ha cambiado, pero no existe ningún pod nuevo. ¿Qué componente crea los ReplicaSets y los pods?
      - Lee el log del controller manager con `kubectl logs -n kube-system` y compáralo con `ls /etc/kubernetes` en su nodo.
    explanation: |
      `--kubeconfig` nombraba `{{wrongKubeconfig}}` en lugar de `controller-manager.conf`, así que el controller manager terminaba en cada arranque. El servidor de la API aceptó el cambio del Deployment, pero nada actuó sobre él. Si el `status.observedGeneration` de un Deployment se queda por detrás de `metadata.generation`, su controlador no lo ha visto.
