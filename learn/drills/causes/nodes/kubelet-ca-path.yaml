apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: kubelet-ca-path}
spec:
  level: 1
  layer: node
  needs: {realNodes: true}
  symptom: pinned-pod-down
  touches: [node, pod-creation]
  values:
    wrongCa: [ca.pem, kubernetes-ca.crt, client-ca.crt]
  setUp: save_node_files "$worker"
  break: |
    flotilla ssh $worker "sed -i 's|pki/ca.crt|pki/$wrongCa|' /var/lib/kubelet/config.yaml && systemctl restart kubelet"
    replace_pinned_pod
  detect: flotilla ssh $worker "grep -q pki/$wrongCa /var/lib/kubelet/config.yaml && test ! -e /etc/kubernetes/pki/$wrongCa"
  claims:
    - says: "`journalctl -u kubelet` names a file"
      run: |
        kubelet_logs $worker "unable to load client CA file /etc/kubernetes/pki/$wrongCa: open .*: no such file or directory"
    - says: "`activating (auto-restart)` in `systemctl status`"
      run: node_shows $worker 'activating \(auto-restart\)' 'systemctl status kubelet'
  solution: flotilla ssh $worker "sed -i 's|pki/$wrongCa|pki/ca.crt|' /var/lib/kubelet/config.yaml && systemctl restart kubelet"
  restart: |
    restart_kubelets $worker
    replace_pinned_pod
  shortcuts:
    - name: restart-kubelet
      fails: symptoms
      run: flotilla ssh $worker 'systemctl restart kubelet'
  cleanUp: restore_node_files "$worker"
  source:
    title: "CKA curriculum: Troubleshoot clusters and nodes"
    url: https://github.com/cncf/curriculum
  en:
    title: The kubelet's configuration names a CA file that doesn't exist
    hints:
      - No new pod starts on {{worker}}. Log in with `flotilla ssh {{worker}}`, and look at the node's services.
      - The kubelet keeps exiting, and `journalctl -u kubelet` names a file. Its configuration is in `/var/lib/kubelet/config.yaml`.
    explanation: |
      `authentication.x509.clientCAFile` named `{{wrongCa}}` instead of `ca.crt`. The kubelet needs this CA to verify the API server's requests for logs and exec, and exits if it can't read it. `activating (auto-restart)` in `systemctl status` means a crash loop, and the journal has the reason.
  es:
    title: La configuración del kubelet nombra un archivo de CA que no existe
    hints:
      - En {{worker}} no arranca ningún pod nuevo. Entra con `flotilla ssh {{worker}}` y examina los servicios del nodo.
      - El kubelet termina una y otra vez, y `journalctl -u kubelet` nombra un archivo. Su configuración está en `/var/lib/kubelet/config.yaml`.
    explanation: |
      `authentication.x509.clientCAFile` nombraba `{{wrongCa}}` en lugar de `ca.crt`. El kubelet necesita esta CA para verificar las peticiones de logs y exec del servidor de la API, y termina si no puede leerla. `activating (auto-restart)` en `systemctl status` indica un bucle de fallos, y el motivo está en el journal.
