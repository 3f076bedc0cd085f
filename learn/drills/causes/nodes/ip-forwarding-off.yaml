apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: ip-forwarding-off}
spec:
  level: 3
  layer: node
  needs: {realNodes: true}
  symptom: site-down
  # A kubelet that restarts turns forwarding on again.
  touches: [node, control-plane, pod-creation, dns, web, api, db, report]
  break: for node in $workers; do flotilla ssh $node 'sysctl -w net.ipv4.ip_forward=0'; done
  detect: on_any "$workers" 'grep -qx 0 /proc/sys/net/ipv4/ip_forward'
  claims:
    - says: The pods are ready, so their own node reaches them
      run: pods_are_ready -l "app in ($web, $api, $db)"
    - says: Does another node?
      run: |
        ! flotilla ssh $controlPlane "timeout 2 curl -s $(pod_ip $web):8080/healthz" && flotilla ssh $(kubectl get pods -l app=$web -o 'jsonpath={.items[0].spec.nodeName}') "curl -s $(pod_ip $web):8080/healthz"
  solution: for node in $workers; do flotilla ssh $node 'sysctl -w net.ipv4.ip_forward=1'; done
  safeguards:
    - run: |
        ! on_any "$workers" 'grep -qx 0 /proc/sys/net/ipv4/ip_forward'
      en: Every worker is repaired, also for other teams' pods
      es: Todos los workers están reparados, también para los pods de otros equipos
  shortcuts:
    - name: delete-policies
      fails: symptoms
      run: kubectl delete networkpolicies --all
  cleanUp: on_workers 'sysctl -w net.ipv4.ip_forward=1'
  source:
    title: "Kubernetes documentation: Container Runtimes, \"Enable IPv4 packet forwarding\""
    url: https://kubernetes.io/docs/setup/production-environment/container-runtimes/
  en:
    title: IP forwarding is turned off on the workers
    hints:
      - The pods are ready, so their own node reaches them. Does another node? Try `flotilla ssh {{controlPlane}}` and a pod's IP address.
      - A node is the router for its pods. Look at `sysctl net.ipv4.ip_forward` on the workers.
    explanation: |
      A hardening script had set `net.ipv4.ip_forward=0` on the workers. Each node routes between its pods and the rest of the cluster, so all traffic between nodes' pods was dropped. Probes still passed, because the kubelet is on the same node. On a real host, also correct the file in `/etc/sysctl.d` that sets it. Here, a kubelet that starts turns forwarding on, which upstream's doesn't.
  es:
    title: El reenvío de IP está desactivado en los workers
    hints:
      - Los pods están listos, así que su propio nodo llega a ellos. ¿Y otro nodo? Prueba con `flotilla ssh {{controlPlane}}` y la dirección IP de un pod.
      - Un nodo es el router de sus pods. Mira `sysctl net.ipv4.ip_forward` en los workers.
    explanation: |
      Un script de bastionado había fijado `net.ipv4.ip_forward=0` en los workers. Cada nodo enruta entre sus pods y el resto del clúster, así que se descartaba todo el tráfico entre pods de distintos nodos. Las sondas seguían pasando, porque el kubelet está en el mismo nodo. En un host real, corrige también el archivo de `/etc/sysctl.d` que lo fija. Aquí, un kubelet activa el reenvío al arrancar, cosa que el de upstream no hace.
