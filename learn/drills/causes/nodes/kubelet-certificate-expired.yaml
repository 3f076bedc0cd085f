apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: kubelet-certificate-expired}
spec:
  level: 3
  layer: node
  needs: {realNodes: true}
  symptom: pinned-pod-down
  touches: [node, pod-creation]
  setUp: save_node_files "$worker"
  break: |
    config=$(flotilla ssh $controlPlane "kubeadm kubeconfig user --org system:nodes --client-name system:node:$worker --validity-period 1ms && sleep 1")
    flotilla ssh $worker "echo '$config' > /etc/kubernetes/kubelet.conf && systemctl restart kubelet"
    replace_pinned_pod
  detect: |
    flotilla ssh $worker "sed -n 's/^ *client-certificate-data: //p' /etc/kubernetes/kubelet.conf | base64 -d | openssl x509 -noout -checkend 0" | grep -q 'will expire'
  claims:
    - says: the API server answered Unauthorized
      run: kubelet_logs $worker Unauthorized
  solution: |
    config=$(flotilla ssh $controlPlane "kubeadm kubeconfig user --org system:nodes --client-name system:node:$worker")
    flotilla ssh $worker "echo '$config' > /etc/kubernetes/kubelet.conf && systemctl restart kubelet"
  restart: |
    restart_kubelets $worker
    replace_pinned_pod
  safeguards:
    - run: has_identity $worker /etc/kubernetes/kubelet.conf system:node:$worker
      en: The kubelet has its node's own credentials
      es: El kubelet tiene las credenciales de su propio nodo
  shortcuts:
    - name: use-admin-credentials
      fails: safeguards
      run: |
        config=$(flotilla ssh $controlPlane "cat /etc/kubernetes/admin.conf")
        flotilla ssh $worker "echo '$config' > /etc/kubernetes/kubelet.conf && systemctl restart kubelet"
  cleanUp: restore_node_files "$worker"
  source:
    title: "Kubernetes documentation: Troubleshooting kubeadm, \"Kubelet client certificate rotation fails\""
    url: https://kubernetes.io/docs/setup/production-environment/tools/kubeadm/troubleshooting-kubeadm/
  en:
    title: The kubelet's client certificate has expired
    hints:
      - No new pod starts on {{worker}}. Log in with `flotilla ssh {{worker}}`, and look at the node's services.
      - The API server doesn't accept the kubelet's credentials. Decode `client-certificate-data` in `/etc/kubernetes/kubelet.conf`, and pipe it into `openssl x509 -noout -subject -dates`.
      - On a control plane node, `kubeadm kubeconfig user --org system:nodes --client-name system:node:{{worker}}` prints a new kubeconfig.
    explanation: |
      The client certificate in `kubelet.conf` had expired, so the API server answered Unauthorized. With kubeadm, kubelets rotate it in time, unless the node is off or rotation fails. `kubeadm certs renew` doesn't cover it. The new one must be for the user `system:node:{{worker}}` in the group `system:nodes`: with `admin.conf` instead, whoever takes over the node owns the cluster.
  es:
    title: El certificado de cliente del kubelet ha caducado
    hints:
      - En {{worker}} no arranca ningún pod nuevo. Entra con `flotilla ssh {{worker}}` y examina los servicios del nodo.
      - El servidor de la API no acepta las credenciales del kubelet. Decodifica `client-certificate-data` de `/etc/kubernetes/kubelet.conf` y pásalo a `openssl x509 -noout -subject -dates`.
      - En un nodo del plano de control, `kubeadm kubeconfig user --org system:nodes --client-name system:node:{{worker}}` imprime un kubeconfig nuevo.
    explanation: |
      El certificado de cliente de `kubelet.conf` había caducado, así que el servidor de la API respondía Unauthorized. Con kubeadm, los kubelets lo rotan a tiempo, salvo que el nodo esté apagado o la rotación falle. `kubeadm certs renew` no lo incluye. El nuevo debe ser para el usuario `system:node:{{worker}}` del grupo `system:nodes`: con `admin.conf` en su lugar, quien se apodere del nodo controla el clúster.
