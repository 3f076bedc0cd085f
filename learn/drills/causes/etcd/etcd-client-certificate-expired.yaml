apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: etcd-client-certificate-expired}
spec:
  level: 3
  layer: control-plane
  needs: {realNodes: true}
  symptom: api-down
  touches: [control-plane]
  setUp: save_node_files "$controlPlanes"
  break: |
    expire_certificate apiserver-etcd-client
    restart_static_pod kube-apiserver
  detect: is_expired apiserver-etcd-client
  claims:
    - says: drops the API server's connections
      run: |
        component_logs etcd 'x509: certificate has expired or is not yet valid'
    - says: "`etcdctl` still worked"
      run: shows 'is healthy' etcdctl_on $controlPlane endpoint health
  solution: |
    for node in $controlPlanes; do
      flotilla ssh $node '
        kubeadm certs renew apiserver-etcd-client
        export CONTAINER_RUNTIME_ENDPOINT=unix:///run/cri.sock
        crictl ps -q --name kube-apiserver | xargs -r crictl stop'
    done
    until timeout 10 kubectl get --raw /readyz; do sleep 1; done
  # After an outage of the API, its clients back off for up to a minute.
  recoverySeconds: 150
  safeguards:
    - run: control_plane_runs && ! is_expired apiserver-etcd-client
      en: Every control plane node is repaired, and runs all its components
      es: Todos los nodos del plano de control están reparados, y ejecutan todos sus componentes
  shortcuts:
    - name: restart-kube-apiserver
      fails: symptoms
      run: restart_static_pod kube-apiserver
    - name: borrow-healthcheck-certificate
      fails: safeguards
      run: |
        for node in $controlPlanes; do
          flotilla ssh $node 'set -e
            cd /etc/kubernetes/pki
            cp etcd/healthcheck-client.crt apiserver-etcd-client.crt
            cp etcd/healthcheck-client.key apiserver-etcd-client.key'
        done
        restart_static_pod kube-apiserver
  cleanUp: restore_node_files "$controlPlanes"
  source:
    title: "Kubernetes documentation: Certificate Management with kubeadm"
    url: https://kubernetes.io/docs/tasks/administer-cluster/kubeadm/kubeadm-certs/
  en:
    title: The API server's client certificate for etcd has expired
    hints:
      - The API server is a static pod, and you don't need kubectl to look at it. On the node, try `crictl ps -a` and `crictl logs`.
      - etcd is healthy for `etcdctl`, but drops the API server's connections. How do the two clients differ?
      - Run `kubeadm certs check-expiration`.
    explanation: |
      etcd requires a client certificate, and the API server's, `apiserver-etcd-client.crt`, had expired. `etcdctl` still worked because it uses another one. A certificate is only checked when a connection is opened, so such an outage can begin long after the expiry, with the next restart. `kubeadm certs renew apiserver-etcd-client` replaces it.
  es:
    title: El certificado de cliente del servidor de la API para etcd ha caducado
    hints:
      - El servidor de la API es un pod estático, y no necesitas kubectl para examinarlo. En el nodo, prueba `crictl ps -a` y `crictl logs`.
      - etcd está sano para `etcdctl`, pero corta las conexiones del servidor de la API. ¿En qué se diferencian los dos clientes?
      - Ejecuta `kubeadm certs check-expiration`.
    explanation: |
      etcd exige un certificado de cliente, y el del servidor de la API, `apiserver-etcd-client.crt`, había caducado. `etcdctl` seguía funcionando porque usa otro. Un certificado solo se comprueba al abrir una conexión, así que una caída como esta puede empezar mucho después de la caducidad, con el siguiente reinicio. `kubeadm certs renew apiserver-etcd-client` lo sustituye.
