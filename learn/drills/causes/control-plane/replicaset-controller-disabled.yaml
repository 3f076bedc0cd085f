apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: replicaset-controller-disabled}
spec:
  level: 2
  layer: control-plane
  needs: {realNodes: true}
  symptom: rollout-stuck
  touches: [control-plane, pod-creation, api]
  setUp: save_node_files "$controlPlanes"
  break: |
    edit_manifest kube-controller-manager 's/--controllers=.*/&,-replicaset-controller/'
    release
  detect: in_manifest kube-controller-manager ,-replicaset-controller
  claims:
    - says: The new ReplicaSet wants a pod, but has none
      run: shows "^$api-[a-z0-9]+ +1 +0 +0 " kubectl get replicasets
    - says: The controller manager is healthy
      run: pods_are_ready -n kube-system -l component=kube-controller-manager
  solution: |
    for node in $controlPlanes; do
      flotilla ssh $node "sed -i 's/,-replicaset-controller//' /etc/kubernetes/manifests/kube-controller-manager.yaml"
    done
  safeguards:
    - run: control_plane_runs && ! in_manifest kube-controller-manager ,-replicaset-controller
      en: Every control plane node is repaired, and runs all its components
      es: Todos los nodos del plano de control están reparados, y ejecutan todos sus componentes
  shortcuts:
    - name: restart-kube-controller-manager
      fails: symptoms
      run: restart_static_pod kube-controller-manager
  cleanUp: restore_node_files "$controlPlanes"
  source:
    title: "CKA curriculum: Troubleshoot cluster components"
    url: https://github.com/cncf/curriculum
  en:
    title: The ReplicaSet controller is disabled in the controller manager
    hints:
      - The new ReplicaSet wants a pod, but has none, and no events. Who should create it?
      - The controller manager is healthy, but it runs many controllers. Read its flags.
    explanation: |
      `--controllers` ended with `-replicaset-controller`, and a leading minus disables a controller. The Deployment controller still created the new ReplicaSet, but nothing created its pods. Follow the chain from Deployment to ReplicaSet to pod: the first link that is missing, without an error event, points to a controller that isn't running.
  es:
    title: El controlador de ReplicaSets está desactivado en el controller manager
    hints:
      - El ReplicaSet nuevo quiere un pod, pero no tiene ninguno, ni eventos. ¿Quién debería crearlo?
      - El controller manager está sano, pero ejecuta muchos controladores. Lee sus opciones.
    explanation: |
      `--controllers` terminaba en `-replicaset-controller`, y un signo menos delante desactiva un controlador. El controlador de Deployments creó el ReplicaSet nuevo, pero nada creó sus pods. Sigue la cadena de Deployment a ReplicaSet y a pod: el primer eslabón que falta, sin un evento de error, señala un controlador que no se está ejecutando.
