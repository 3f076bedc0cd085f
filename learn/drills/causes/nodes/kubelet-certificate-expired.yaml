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
    flotilla ssh $worker "
      current=/var/lib/kubelet/pki/kubelet-client-current.pem
      echo '$config' | sed -n 's/^ *client-.*-data: //p' | base64 -d > \$current
      sed -i -E \"s,(client-certificate|client-key)-data: .*,\\1: \$current,\" /etc/kubernetes/kubelet.conf
      systemctl restart kubelet"
    replace_pinned_pod
  # Not every node has openssl. A certificate's second time, YYMMDDHHMMSSZ, is the end of its validity.
  detect: |
    flotilla ssh $worker '
      end=$(sed -n "s/^ *client-certificate: //p" /etc/kubernetes/kubelet.conf | xargs -r grep -v -- ----- | base64 -d | grep -aoE "[0-9]{12}Z" | sed -n 2s/Z//p)
      [ -n "$end" ] && [ $end -le $(date -u +%y%m%d%H%M%S) ]'
  claims:
    - says: The line before that says why
      run: kubelet_logs $worker 'part of the existing bootstrap client certificate in /etc/kubernetes/kubelet.conf is expired'
    - says: The kubelet exits because `bootstrap-kubelet.conf` is missing
      run: |
        kubelet_logs $worker 'failed to run Kubelet: unable to load bootstrap kubeconfig: stat /etc/kubernetes/bootstrap-kubelet.conf: no such file or directory'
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
    - name: ca-key-left-on-worker
      fails: safeguards
      run: |
        flotilla ssh $controlPlane 'cat /etc/kubernetes/pki/ca.key' | flotilla ssh $worker 'umask 077; cat > /etc/kubernetes/pki/ca.key'
        config=$(flotilla ssh $controlPlane "kubeadm kubeconfig user --org system:nodes --client-name system:node:$worker")
        flotilla ssh $worker "echo '$config' > /etc/kubernetes/kubelet.conf && systemctl restart kubelet"
  cleanUp: restore_node_files "$worker"
  source:
    title: "Kubernetes documentation: Troubleshooting kubeadm, \"Kubelet client certificate rotation fails\""
    url: https://kubernetes.io/docs/setup/production-environment/tools/kubeadm/troubleshooting-kubeadm/
  en:
    title: The kubelet's client certificate has expired
    hints:
      - No new pod starts on {{worker}}. Log in with `flotilla ssh {{worker}}`, and look at the node's services.
      - The kubelet exits because `bootstrap-kubelet.conf` is missing, but a healthy node doesn't need that file. The line before that says why this one does.
      - On a control plane node, `kubeadm kubeconfig user --org system:nodes --client-name system:node:{{worker}}` prints a new kubeconfig.
    explanation: |
      The client certificate that `kubelet.conf` names, `/var/lib/kubelet/pki/kubelet-client-current.pem`, had expired. So the kubelet looked for a bootstrap token to request a new one, but a node only has that while it joins. With kubeadm, kubelets rotate their certificate in time, unless the node is off or rotation fails. `kubeadm certs renew` doesn't cover it. The new one must be for the user `system:node:{{worker}}` in the group `system:nodes`: with `admin.conf` instead, whoever takes over the node owns the cluster.
  es:
    title: El certificado de cliente del kubelet ha caducado
    hints:
      - En {{worker}} no arranca ningún pod nuevo. Entra con `flotilla ssh {{worker}}` y examina los servicios del nodo.
      - El kubelet termina porque falta `bootstrap-kubelet.conf`, pero un nodo sano no necesita ese archivo. La línea anterior dice por qué este sí.
      - En un nodo del plano de control, `kubeadm kubeconfig user --org system:nodes --client-name system:node:{{worker}}` imprime un kubeconfig nuevo.
    explanation: |
      El certificado de cliente que nombra `kubelet.conf`, `/var/lib/kubelet/pki/kubelet-client-current.pem`, había caducado. Por eso el kubelet buscó un token de arranque para pedir uno nuevo, pero un nodo solo lo tiene mientras se une. Con kubeadm, los kubelets rotan su certificado a tiempo, salvo que el nodo esté apagado o la rotación falle. `kubeadm certs renew` no lo incluye. El nuevo debe ser para el usuario `system:node:{{worker}}` del grupo `system:nodes`: con `admin.conf` en su lugar, quien se apodere del nodo controla el clúster.
