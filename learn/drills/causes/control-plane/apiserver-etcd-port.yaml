apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: apiserver-etcd-port}
spec:
  level: 2
  layer: control-plane
  needs: {realNodes: true}
  symptom: api-down
  touches: [control-plane]
  values:
    wrongEtcdPort: [2397, 2739, 4001]
  setUp: save_node_files "$controlPlanes"
  break: edit_manifest kube-apiserver "/--etcd-servers=/s/:2379/:$wrongEtcdPort/g"
  detect: in_manifest kube-apiserver "--etcd-servers=.*:$wrongEtcdPort"
  claims:
    - says: The API server can't reach etcd
      run: |
        component_logs kube-apiserver "dial tcp [0-9.]+:$wrongEtcdPort: connect: connection refused"
    - says: "`etcdctl endpoint health` can"
      run: shows 'is healthy' etcdctl_on $controlPlane endpoint health
  solution: |
    for node in $controlPlanes; do
      flotilla ssh $node "sed -i '/--etcd-servers=/s/:$wrongEtcdPort/:2379/g' /etc/kubernetes/manifests/kube-apiserver.yaml"
    done
    until timeout 10 kubectl get --raw /readyz; do sleep 1; done
  # After an outage of the API, its clients back off for up to a minute.
  recoverySeconds: 150
  safeguards:
    - run: control_plane_runs && ! in_manifest kube-apiserver "--etcd-servers=.*:$wrongEtcdPort"
      en: Every control plane node is repaired, and runs all its components
      es: Todos los nodos del plano de control están reparados, y ejecutan todos sus componentes
  shortcuts:
    - name: restart-etcd
      fails: symptoms
      run: restart_static_pod etcd
  cleanUp: restore_node_files "$controlPlanes"
  source:
    title: "CKA curriculum: Troubleshoot cluster components"
    url: https://github.com/cncf/curriculum
  en:
    title: The API server connects to etcd on the wrong port
    hints:
      - The API server is a static pod, and you don't need kubectl to look at it. On the node, try `crictl ps -a` and `crictl logs`.
      - The API server can't reach etcd, but `etcdctl endpoint health` can. Compare `--etcd-servers` with etcd's `--listen-client-urls`.
    explanation: |
      `--etcd-servers` had port {{wrongEtcdPort}}, while etcd serves clients on 2379 (and its peers on 2380). The API server stores everything in etcd, so it can't become ready without it. When a log says that a dependency is unreachable, test the dependency directly: if `etcdctl` works, the fault is in the client's configuration.
  es:
    title: El servidor de la API se conecta a etcd por un puerto equivocado
    hints:
      - El servidor de la API es un pod estático, y no necesitas kubectl para examinarlo. En el nodo, prueba `crictl ps -a` y `crictl logs`.
      - El servidor de la API no llega a etcd, pero `etcdctl endpoint health` sí. Compara `--etcd-servers` con `--listen-client-urls` de etcd.
    explanation: |
      `--etcd-servers` tenía el puerto {{wrongEtcdPort}}, mientras que etcd atiende a los clientes en el 2379 (y a los demás miembros en el 2380). El servidor de la API lo guarda todo en etcd, así que sin él no llega a estar listo. Cuando un log dice que una dependencia no responde, pruébala directamente: si `etcdctl` funciona, el fallo está en la configuración del cliente.
