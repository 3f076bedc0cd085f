apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: dns-scaled-down}
spec:
  level: 1
  layer: cluster
  needs: {realNodes: true}
  symptom: checkout-fails
  touches: [dns]
  break: kubectl -n kube-system scale deployment coredns --replicas=0
  detect: test "$(field deployment/coredns '{.spec.replicas}' -n kube-system)" = 0
  claims:
    - says: Read the error in the logs
      run: |
        app_logs $web "error: GET http://$api: (bad address|no response)"
    - says: all pods looked healthy
      run: pods_are_ready -l "app in ($web, $api, $db)"
  solution: kubectl -n kube-system scale deployment coredns --replicas=1
  shortcuts:
    - {name: use-cluster-ips, fails: safeguards, run: use_cluster_ips}
  # The Deployment spreads its pods over as many nodes as it was created with replicas.
  cleanUp: |
    replicas=$(field deployment/coredns '{.spec.template.spec.topologySpreadConstraints[0].minDomains}' -n kube-system)
    kubectl -n kube-system scale deployment coredns --replicas=$replicas
  source: {title: "CKA curriculum: Understand and use CoreDNS", url: "https://github.com/cncf/curriculum"}
  en:
    title: The cluster's DNS Deployment has no replicas
    hints:
      - Read the error in the logs of `{{web}}`, and try `nslookup {{api}}` there.
      - Which pods answer on the address in `/etc/resolv.conf`? Look in `kube-system`.
    explanation: |
      The Deployment `coredns` in `kube-system` was scaled to zero. The cluster's DNS is an ordinary Deployment behind an ordinary Service, and without it no pod can resolve a Service's name. Connections to IP addresses, and so the kubelet's probes, kept working, which is why all pods looked healthy.
  es:
    title: El Deployment del DNS del clúster no tiene réplicas
    hints:
      - Lee el error en los logs de `{{web}}`, y prueba allí `nslookup {{api}}`.
      - ¿Qué pods responden en la dirección de `/etc/resolv.conf`? Busca en `kube-system`.
    explanation: |
      El Deployment `coredns` de `kube-system` se escaló a cero. El DNS del clúster es un Deployment normal detrás de un Service normal, y sin él ningún pod puede resolver el nombre de un Service. Las conexiones a direcciones IP, y por tanto las sondas del kubelet, seguían funcionando, y por eso todos los pods parecían sanos.
