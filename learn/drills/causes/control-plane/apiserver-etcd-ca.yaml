apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: apiserver-etcd-ca}
spec:
  level: 3
  layer: control-plane
  needs: {realNodes: true}
  symptom: api-down
  touches: [control-plane]
  setUp: save_node_files "$controlPlanes"
  break: edit_manifest kube-apiserver '/--etcd-cafile=/s|pki/etcd/ca.crt|pki/ca.crt|'
  detect: in_manifest kube-apiserver '--etcd-cafile=/etc/kubernetes/pki/ca.crt'
  claims:
    - says: The API server doesn't trust etcd's certificate
      run: |
        component_logs kube-apiserver 'tls: failed to verify certificate: x509: certificate signed by unknown authority'
    - says: shows which CA has signed it
      run: node_shows $controlPlane '^etcd-server .* etcd-ca' 'kubeadm certs check-expiration'
  solution: |
    for node in $controlPlanes; do
      flotilla ssh $node "sed -i '/--etcd-cafile=/s|pki/ca.crt|pki/etcd/ca.crt|' /etc/kubernetes/manifests/kube-apiserver.yaml"
    done
    until timeout 10 kubectl get --raw /readyz; do sleep 1; done
  # After an outage of the API, its clients back off for up to a minute.
  recoverySeconds: 150
  safeguards:
    - run: control_plane_runs && ! in_manifest kube-apiserver '--etcd-cafile=/etc/kubernetes/pki/ca.crt'
      en: Every control plane node is repaired, and runs all its components
      es: Todos los nodos del plano de control están reparados, y ejecutan todos sus componentes
  shortcuts:
    - name: renew-certificates
      fails: symptoms
      run: |
        on_control_planes 'kubeadm certs renew apiserver-etcd-client'
        restart_static_pod kube-apiserver
  cleanUp: restore_node_files "$controlPlanes"
  source:
    title: "Kubernetes documentation: PKI certificates and requirements"
    url: https://kubernetes.io/docs/setup/best-practices/certificates/
  en:
    title: The API server verifies etcd's certificate with the wrong CA
    hints:
      - The API server is a static pod, and you don't need kubectl to look at it. On the node, try `crictl ps -a` and `crictl logs`.
      - The API server doesn't trust etcd's certificate. `kubeadm certs check-expiration` shows which CA has signed it.
      - Look at `--etcd-cafile` in the API server's manifest. There is more than one `ca.crt`.
    explanation: |
      `--etcd-cafile` named the cluster's CA, `pki/ca.crt`. etcd has a CA of its own, `pki/etcd/ca.crt`, so the API server rejected etcd's certificate. The CAs are separate on purpose: etcd gives full access to every client certificate of its CA, and a kubelet's certificate must not be one of them.
  es:
    title: El servidor de la API verifica el certificado de etcd con una CA equivocada
    hints:
      - El servidor de la API es un pod estático, y no necesitas kubectl para examinarlo. En el nodo, prueba `crictl ps -a` y `crictl logs`.
      - El servidor de la API no confía en el certificado de etcd. `kubeadm certs check-expiration` muestra qué CA lo ha firmado.
      - Mira `--etcd-cafile` en el manifiesto del servidor de la API. Hay más de un `ca.crt`.
    explanation: |
      `--etcd-cafile` nombraba la CA del clúster, `pki/ca.crt`. etcd tiene su propia CA, `pki/etcd/ca.crt`, así que el servidor de la API rechazaba el certificado de etcd. Las CA están separadas a propósito: etcd da acceso total a cualquier certificado de cliente de su CA, y el certificado de un kubelet no debe ser uno de ellos.
