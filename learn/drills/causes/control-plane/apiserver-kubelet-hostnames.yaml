apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: apiserver-kubelet-hostnames}
spec:
  level: 2
  layer: control-plane
  needs: {realNodes: true}
  symptom: logs-unavailable
  touches: [control-plane, node]
  setUp: save_node_files "$controlPlanes"
  break: |
    edit_manifest kube-apiserver 's/^\( *\)- --secure-port=.*/&\n\1- --kubelet-preferred-address-types=Hostname,InternalIP/'
    wait_for_api
  detect: in_manifest kube-apiserver --kubelet-preferred-address-types=Hostname
  claims:
    - says: what does the error say about that connection?
      run: |
        shows "https://$worker:10250/containerLogs/.*dial tcp: lookup $worker" worker_pod_log
  solution: |
    for node in $controlPlanes; do
      flotilla ssh $node "sed -i 's/=Hostname,InternalIP/=InternalIP,ExternalIP,Hostname/' /etc/kubernetes/manifests/kube-apiserver.yaml"
    done
    until timeout 10 kubectl get --raw /readyz; do sleep 1; done
  # After an outage of the API, its clients back off for up to a minute.
  recoverySeconds: 150
  safeguards:
    - run: control_plane_runs && ! in_manifest kube-apiserver --kubelet-preferred-address-types=Hostname
      en: Every control plane node is repaired, and runs all its components
      es: Todos los nodos del plano de control están reparados, y ejecutan todos sus componentes
  shortcuts:
    - name: restart-kubelet
      fails: symptoms
      run: flotilla ssh $worker 'systemctl restart kubelet'
  cleanUp: restore_node_files "$controlPlanes"
  source:
    title: "CKA curriculum: Manage and evaluate container output streams"
    url: https://github.com/cncf/curriculum
  en:
    title: The API server connects to kubelets by hostnames that don't resolve
    hints:
      - Logs don't come from etcd. Which component does the API server get them from, and what does the error say about that connection?
      - A Node has several addresses. Look for the API server's flag that chooses among them.
    explanation: |
      `--kubelet-preferred-address-types` began with `Hostname`, but the nodes' names aren't in DNS. The API server takes the first type of address that a Node has, and doesn't fall back to the next if it fails. kubeadm therefore puts `InternalIP` first.
  es:
    title: El servidor de la API se conecta a los kubelets por nombres de host que no se resuelven
    hints:
      - Los logs no salen de etcd. ¿A qué componente se los pide el servidor de la API, y qué dice el error sobre esa conexión?
      - Un Node tiene varias direcciones. Busca la opción del servidor de la API que elige entre ellas.
    explanation: |
      `--kubelet-preferred-address-types` empezaba por `Hostname`, pero los nombres de los nodos no están en el DNS. El servidor de la API toma el primer tipo de dirección que tenga un Node, y no pasa al siguiente si falla. Por eso kubeadm pone `InternalIP` en primer lugar.
