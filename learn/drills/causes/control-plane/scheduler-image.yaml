apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: scheduler-image}
spec:
  level: 1
  layer: control-plane
  needs: {realNodes: true}
  symptom: rollout-stuck
  touches: [control-plane, pod-creation, api]
  values:
    tagSuffix: [-rc.1, -amd64, -hotfix]
  setUp: save_node_files "$controlPlanes"
  break: |
    edit_manifest kube-scheduler "s/^ *image: .*/&$tagSuffix/"
    release
  detect: |
    in_manifest kube-scheduler "image: .*$tagSuffix"
  claims:
    - says: The new pod is Pending and has no events at all
      run: is_pending_without_events
    - says: no such image exists
      run: shows 'ErrImage|ImagePullBackOff' kubectl get pods -n kube-system -l component=kube-scheduler
  solution: |
    for node in $controlPlanes; do
      flotilla ssh $node "sed -i '/image: /s/$tagSuffix//' /etc/kubernetes/manifests/kube-scheduler.yaml"
    done
  safeguards:
    - run: control_plane_runs
      en: Every control plane node is repaired, and runs all its components
      es: Todos los nodos del plano de control están reparados, y ejecutan todos sus componentes
  shortcuts:
    - name: delete-mirror-pods
      fails: symptoms
      run: kubectl delete pods -n kube-system -l component=kube-scheduler --wait=false
  cleanUp: restore_node_files "$controlPlanes"
  source:
    title: "CKA curriculum: Troubleshoot cluster components"
    url: https://github.com/cncf/curriculum
  en:
    title: The scheduler's manifest names an image that doesn't exist
    hints:
      - The new pod is Pending and has no events at all. Which component should have acted on it?
      - Compare the scheduler's image with those of the other control plane pods. A static pod can only be changed in its manifest, on the node.
    explanation: |
      The scheduler's image tag had the suffix `{{tagSuffix}}`, and no such image exists. Without a scheduler, the rollout's new pod stayed Pending. What kubectl shows of a static pod is only a mirror pod: editing or deleting it changes nothing, because the kubelet runs what is in `/etc/kubernetes/manifests`.
  es:
    title: El manifiesto del planificador nombra una imagen que no existe
    hints:
      - El pod nuevo está en Pending y no tiene ningún evento. ¿Qué componente debería haber actuado?
      - Compara la imagen del planificador con las de los demás pods del plano de control. Un pod estático solo se puede cambiar en su manifiesto, en el nodo.
    explanation: |
      La etiqueta de la imagen del planificador tenía el sufijo `{{tagSuffix}}`, y esa imagen no existe. Sin planificador, el pod nuevo del despliegue se quedó en Pending. Lo que kubectl muestra de un pod estático es solo un pod espejo: editarlo o eliminarlo no cambia nada, porque el kubelet ejecuta lo que hay en `/etc/kubernetes/manifests`.
