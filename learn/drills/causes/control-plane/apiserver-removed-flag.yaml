apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: apiserver-removed-flag}
spec:
  level: 1
  layer: control-plane
  needs: {realNodes: true}
  symptom: api-down
  touches: [control-plane]
  values:
    removedFlag: [insecure-port=0, insecure-bind-address=127.0.0.1, kubelet-https=true, service-account-api-audiences=api]
  setUp: save_node_files "$controlPlanes"
  break: edit_manifest kube-apiserver "s/^\( *\)- --secure-port=.*/&\n\1- --$removedFlag/"
  detect: in_manifest kube-apiserver "--$removedFlag"
  claims:
    - says: The API server's last log line names a flag
      run: |
        component_logs kube-apiserver "Error: unknown flag: --${removedFlag%%=*}\$"
  solution: |
    for node in $controlPlanes; do
      flotilla ssh $node "sed -i '/--$removedFlag/d' /etc/kubernetes/manifests/kube-apiserver.yaml"
    done
    until timeout 10 kubectl get --raw /readyz; do sleep 1; done
  # After an outage of the API, its clients back off for up to a minute.
  recoverySeconds: 150
  safeguards:
    - run: control_plane_runs
      en: Every control plane node is repaired, and runs all its components
      es: Todos los nodos del plano de control están reparados, y ejecutan todos sus componentes
  shortcuts:
    - name: restart-kubelet
      fails: symptoms
      run: on_control_planes 'systemctl restart kubelet'
    - name: admission-flag-deleted-too
      fails: safeguards
      run: |
        for node in $controlPlanes; do
          flotilla ssh $node "sed -i -e '/--$removedFlag/d' -e '/--enable-admission-plugins=/d' /etc/kubernetes/manifests/kube-apiserver.yaml"
        done
  cleanUp: restore_node_files "$controlPlanes"
  source:
    title: "CKA curriculum: Manage the lifecycle of Kubernetes clusters"
    url: https://github.com/cncf/curriculum
  en:
    title: The API server's manifest has a flag that no longer exists
    hints:
      - The API server is a static pod, and you don't need kubectl to look at it. On the node, try `crictl ps -a` and `crictl logs`.
      - The API server's last log line names a flag. Find it in `/etc/kubernetes/manifests/kube-apiserver.yaml`.
    explanation: |
      The manifest passed `--{{removedFlag}}`, a flag that Kubernetes has removed. The API server exits on an unknown flag, and the kubelet kept restarting it. This typically happens when an old configuration survives an upgrade. While the API is down, `crictl ps -a` and `crictl logs` on the node show why. The kubelet recreates a static pod as soon as its manifest changes.
  es:
    title: El manifiesto del servidor de la API tiene una opción que ya no existe
    hints:
      - El servidor de la API es un pod estático, y no necesitas kubectl para examinarlo. En el nodo, prueba `crictl ps -a` y `crictl logs`.
      - La última línea del log del servidor de la API nombra una opción. Búscala en `/etc/kubernetes/manifests/kube-apiserver.yaml`.
    explanation: |
      El manifiesto pasaba `--{{removedFlag}}`, una opción que Kubernetes ha eliminado. El servidor de la API termina ante una opción desconocida, y el kubelet lo reiniciaba una y otra vez. Suele ocurrir cuando una configuración antigua sobrevive a una actualización. Mientras la API está caída, `crictl ps -a` y `crictl logs` en el nodo muestran el motivo. El kubelet vuelve a crear un pod estático en cuanto cambia su manifiesto.
