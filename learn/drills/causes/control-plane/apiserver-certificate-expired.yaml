apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: apiserver-certificate-expired}
spec:
  level: 2
  layer: control-plane
  needs: {realNodes: true}
  symptom: api-down
  touches: [control-plane]
  setUp: save_node_files "$controlPlanes"
  break: expire_certificate apiserver
  detect: is_expired apiserver
  claims:
    - says: every client that verifies it gave up
      run: shows 'certificate has expired' timeout 10 kubectl get namespaces
    - says: kubeadm certs check-expiration
      run: node_shows $controlPlane '^apiserver .*<invalid>' 'kubeadm certs check-expiration'
  solution: |
    for node in $controlPlanes; do
      flotilla ssh $node 'kubeadm certs renew apiserver'
      # The scheduler's kubeconfig points at this node's API server, which takes a moment to reload the certificate.
      until flotilla ssh $node 'kubectl --kubeconfig /etc/kubernetes/scheduler.conf --request-timeout=5s get --raw /readyz'; do sleep 1; done
    done
    until timeout 10 kubectl get --raw /readyz; do sleep 1; done
  # After an outage of the API, its clients back off for up to a minute.
  recoverySeconds: 150
  safeguards:
    - run: control_plane_runs && ! is_expired apiserver
      en: Every control plane node is repaired, and runs all its components
      es: Todos los nodos del plano de control están reparados, y ejecutan todos sus componentes
  shortcuts:
    - name: restart-kube-apiserver
      fails: symptoms
      run: restart_static_pod kube-apiserver
  cleanUp: restore_node_files "$controlPlanes"
  source:
    title: "Kubernetes documentation: Certificate Management with kubeadm"
    url: https://kubernetes.io/docs/tasks/administer-cluster/kubeadm/kubeadm-certs/
  en:
    title: The API server's serving certificate has expired
    hints:
      - Read kubectl's error closely. Is the API server down, or does kubectl refuse to talk to it?
      - On a control plane node, run `kubeadm certs check-expiration`.
    explanation: |
      `apiserver.crt` had expired, so every client that verifies it gave up during the TLS handshake. kubeadm's certificates last a year, and `kubeadm upgrade` renews them, so this hits clusters that are never upgraded. `kubeadm certs renew apiserver` signs a new one with the CA on the node and needs no API. Run it on every control plane node. The API server reloads this certificate by itself, whereas most others need a restart of their component.
  es:
    title: El certificado de servidor del servidor de la API ha caducado
    hints:
      - Lee con atención el error de kubectl. ¿Está caído el servidor de la API, o es kubectl el que se niega a hablar con él?
      - En un nodo del plano de control, ejecuta `kubeadm certs check-expiration`.
    explanation: |
      `apiserver.crt` había caducado, así que todo cliente que lo verifica abandonaba durante la negociación TLS. Los certificados de kubeadm duran un año y `kubeadm upgrade` los renueva, de modo que esto afecta a los clústeres que nunca se actualizan. `kubeadm certs renew apiserver` firma uno nuevo con la CA del nodo y no necesita la API. Ejecútalo en cada nodo del plano de control. El servidor de la API recarga este certificado por sí solo, mientras que casi todos los demás requieren reiniciar su componente.
