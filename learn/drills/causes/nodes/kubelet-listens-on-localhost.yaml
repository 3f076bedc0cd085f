apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: kubelet-listens-on-localhost}
spec:
  level: 2
  layer: node
  needs: {realNodes: true}
  symptom: logs-unavailable
  touches: [node]
  setUp: save_node_files "$worker"
  break: |
    flotilla ssh $worker "echo 'address: 127.0.0.1' >> /var/lib/kubelet/config.yaml && systemctl restart kubelet"
  detect: |
    flotilla ssh $worker "grep -qx 'address: 127.0.0.1' /var/lib/kubelet/config.yaml"
  claims:
    - says: and was refused
      run: |
        shows 'dial tcp [0-9.]+:10250: connect: connection refused' worker_pod_log
    - says: "`ss -ltn` shows on which address port 10250 is open"
      run: node_shows $worker '127.0.0.1:10250' 'ss -ltn'
    - says: The node stayed Ready
      run: node_is $worker Ready
  solution: |
    flotilla ssh $worker "sed -i /^address:/d /var/lib/kubelet/config.yaml && systemctl restart kubelet"
    until kubectl get --raw /api/v1/nodes/$worker/proxy/healthz; do sleep 1; done
  restart: restart_kubelets $worker
  shortcuts:
    - name: restart-kubelet
      fails: symptoms
      run: flotilla ssh $worker 'systemctl restart kubelet'
    - name: authorization-always-allow-too
      fails: safeguards
      run: |
        flotilla ssh $worker 'set -e
          sed -i -e "/^address:/d" /var/lib/kubelet/config.yaml
          sed -i -e "/^authorization:/,/^[a-z]/{/^authorization:/d;/^ /d}" /var/lib/kubelet/config.yaml
          printf "authorization:\n  mode: AlwaysAllow\n" >> /var/lib/kubelet/config.yaml
          systemctl restart kubelet'
  cleanUp: restore_node_files "$worker"
  source:
    title: "CKA curriculum: Manage and evaluate container output streams"
    url: https://github.com/cncf/curriculum
  en:
    title: The kubelet only listens on localhost
    hints:
      - Logs don't come from etcd. Which component does the API server get them from, and what does the error say about that connection?
      - On {{worker}}, `ss -ltn` shows on which address port 10250 is open. See `/var/lib/kubelet/config.yaml`.
    explanation: |
      `address: 127.0.0.1` in the kubelet's configuration bound its API to the loopback interface. The API server connects to the node's address on port 10250 for logs, exec and port-forward, and was refused. The node stayed Ready, because the kubelet opens the connections for its status itself. Protect that port with authentication and a firewall instead.
  es:
    title: El kubelet solo escucha en localhost
    hints:
      - Los logs no salen de etcd. ¿A qué componente se los pide el servidor de la API, y qué dice el error sobre esa conexión?
      - En {{worker}}, `ss -ltn` muestra en qué dirección está abierto el puerto 10250. Mira `/var/lib/kubelet/config.yaml`.
    explanation: |
      `address: 127.0.0.1` en la configuración del kubelet ligaba su API a la interfaz de loopback. El servidor de la API se conecta al puerto 10250 de la dirección del nodo para logs, exec y port-forward, y era rechazado. El nodo seguía en Ready, porque el kubelet abre él mismo las conexiones para informar de su estado. Protege ese puerto con autenticación y un cortafuegos.
