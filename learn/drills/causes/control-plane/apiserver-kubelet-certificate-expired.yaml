apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: apiserver-kubelet-certificate-expired}
spec:
  level: 3
  layer: control-plane
  needs: {realNodes: true}
  symptom: logs-unavailable
  touches: [control-plane, node]
  setUp: save_node_files "$controlPlanes $workers"
  break: |
    expire_certificate apiserver-kubelet-client
    restart_static_pod kube-apiserver
    wait_for_api
  detect: is_expired apiserver-kubelet-client
  claims:
    - says: what does the error say about that connection?
      run: shows 'the server has asked for the client to provide credentials' worker_pod_log
    - says: Nodes stayed Ready
      run: node_is $worker Ready
  solution: |
    for node in $controlPlanes; do
      flotilla ssh $node '
        kubeadm certs renew apiserver-kubelet-client
        export CONTAINER_RUNTIME_ENDPOINT=unix:///run/cri.sock
        crictl ps -q --name kube-apiserver | xargs -r crictl stop'
    done
    until timeout 10 kubectl get --raw /readyz; do sleep 1; done
  # After an outage of the API, its clients back off for up to a minute.
  recoverySeconds: 150
  safeguards:
    - run: control_plane_runs && ! is_expired apiserver-kubelet-client
      en: Every control plane node is repaired, and runs all its components
      es: Todos los nodos del plano de control están reparados, y ejecutan todos sus componentes
  shortcuts:
    - name: open-kubelets
      fails: safeguards
      run: |
        on_workers "sed -i -e '/anonymous:/{n;s/false/true/}' -e 's/mode: Webhook/mode: AlwaysAllow/' /var/lib/kubelet/config.yaml"
        edit_manifest kube-apiserver /--kubelet-client-/d
        wait_for_api
        restart_kubelets "$workers"
  cleanUp: restore_node_files "$controlPlanes $workers"
  source:
    title: "Kubernetes documentation: Certificate Management with kubeadm"
    url: https://kubernetes.io/docs/tasks/administer-cluster/kubeadm/kubeadm-certs/
  en:
    title: The API server's client certificate for kubelets has expired
    hints:
      - Logs don't come from etcd. Which component does the API server get them from, and what does the error say about that connection?
      - "It isn't your own credentials that are rejected. The API server authenticates to kubelets, too: run `kubeadm certs check-expiration`."
    explanation: |
      For logs, exec and port-forward, the API server is the kubelet's client, with the certificate `apiserver-kubelet-client.crt`. That had expired. Nodes stayed Ready and pods kept starting, because for those the kubelet connects to the API server, with its own certificate. Allowing anonymous requests on the kubelets would hide the error, and let anyone on the network run commands in any pod.
  es:
    title: El certificado de cliente del servidor de la API para los kubelets ha caducado
    hints:
      - Los logs no salen de etcd. ¿A qué componente se los pide el servidor de la API, y qué dice el error sobre esa conexión?
      - "No son tus credenciales las que se rechazan. El servidor de la API también se autentica ante los kubelets: ejecuta `kubeadm certs check-expiration`."
    explanation: |
      Para logs, exec y port-forward, el servidor de la API es cliente del kubelet, con el certificado `apiserver-kubelet-client.crt`, que había caducado. Los nodos seguían en Ready y los pods seguían arrancando, porque para eso es el kubelet el que se conecta al servidor de la API, con su propio certificado. Permitir peticiones anónimas en los kubelets ocultaría el error, y dejaría a cualquiera en la red ejecutar comandos en cualquier pod.
