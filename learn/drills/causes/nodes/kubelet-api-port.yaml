apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: kubelet-api-port}
spec:
  level: 2
  layer: node
  needs: {realNodes: true}
  symptom: pinned-pod-down
  touches: [node, pod-creation]
  values:
    wrongApiPort: [6433, 8443, 16443]
  setUp: save_node_files "$worker"
  break: |
    # Without the extension that lists gRPC addresses, Flotilla's kubelet uses `server`, as upstream's does.
    flotilla ssh $worker "sed -i -e '/^ *extensions:/,/^users:/{/^users:/!d}' -e '/server: /s/:6443/:$wrongApiPort/' /etc/kubernetes/kubelet.conf"
    flotilla ssh $worker 'systemctl restart kubelet'
    replace_pinned_pod
  detect: |
    flotilla ssh $worker "grep -q 'server: .*:$wrongApiPort' /etc/kubernetes/kubelet.conf"
  claims:
    - says: only the journal shows the failed connections
      run: |
        kubelet_logs $worker "dial tcp [0-9.]+:$wrongApiPort: connect: connection refused"
    - says: "`systemctl status` looks fine"
      run: |
        node_shows $worker 'Active: active \(running\)' 'systemctl status kubelet'
  solution: flotilla ssh $worker "sed -i 's/:$wrongApiPort/:6443/' /etc/kubernetes/kubelet.conf && systemctl restart kubelet"
  restart: |
    restart_kubelets $worker
    replace_pinned_pod
  safeguards:
    - run: has_identity $worker /etc/kubernetes/kubelet.conf system:node:$worker
      en: The kubelet has its node's own credentials
      es: El kubelet tiene las credenciales de su propio nodo
  shortcuts:
    - name: restart-kubelet
      fails: symptoms
      run: flotilla ssh $worker 'systemctl restart kubelet'
    - name: skip-tls-verification-too
      fails: safeguards
      run: |
        flotilla ssh $worker "sed -i -e 's/:$wrongApiPort/:6443/' -e 's/certificate-authority[a-z-]*: .*/insecure-skip-tls-verify: true/' /etc/kubernetes/kubelet.conf && systemctl restart kubelet"
  cleanUp: restore_node_files "$worker"
  source:
    title: "CKA curriculum: Troubleshoot clusters and nodes"
    url: https://github.com/cncf/curriculum
  en:
    title: The kubelet's kubeconfig has the wrong port for the API server
    hints:
      - No new pod starts on {{worker}}. Log in with `flotilla ssh {{worker}}`, and look at the node's services.
      - The kubelet runs, but can't connect. Compare `server` in `/etc/kubernetes/kubelet.conf` with another node's, or with the ConfigMap `kubeadm-config`.
    explanation: |
      `server` in `/etc/kubernetes/kubelet.conf` had port {{wrongApiPort}} instead of 6443. The kubelet stays active without an API server, but it doesn't learn about new pods, and can't renew its node's Lease. So `systemctl status` looks fine, and only the journal shows the failed connections.
  es:
    title: El kubeconfig del kubelet tiene un puerto equivocado para el servidor de la API
    hints:
      - En {{worker}} no arranca ningún pod nuevo. Entra con `flotilla ssh {{worker}}` y examina los servicios del nodo.
      - El kubelet se ejecuta, pero no puede conectarse. Compara `server` en `/etc/kubernetes/kubelet.conf` con el de otro nodo, o con el ConfigMap `kubeadm-config`.
    explanation: |
      `server` en `/etc/kubernetes/kubelet.conf` tenía el puerto {{wrongApiPort}} en lugar del 6443. El kubelet sigue activo sin servidor de la API, pero no se entera de los pods nuevos ni puede renovar el Lease de su nodo. Por eso `systemctl status` parece correcto, y solo el journal muestra las conexiones fallidas.
