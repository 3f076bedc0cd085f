apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: dns-service-selector}
spec:
  level: 2
  layer: cluster
  needs: {realNodes: true}
  symptom: checkout-fails
  touches: [dns, service/api]
  break: kubectl -n kube-system set selector service kube-dns k8s-app=coredns
  detect: test "$(field service/kube-dns '{.spec.selector.k8s-app}' -n kube-system)" = coredns
  claims:
    - says: which had no endpoints
      run: shows '^kube-dns-.*<unset>' kubectl get endpointslices -n kube-system
    - says: the DNS pods were healthy
      run: pods_are_ready -n kube-system -l k8s-app=kube-dns
  solution: kubectl -n kube-system set selector service kube-dns k8s-app=kube-dns
  restart: kubectl -n kube-system delete pods -l 'k8s-app in (kube-dns, coredns)'
  shortcuts:
    - {name: use-cluster-ips, fails: safeguards, run: use_cluster_ips}
    - name: relabel-running-pods
      fails: restart
      run: |
        kubectl -n kube-system label pods -l k8s-app=kube-dns k8s-app=coredns --overwrite
  cleanUp: kubectl -n kube-system set selector service kube-dns k8s-app=kube-dns
  source: {title: "Kubernetes documentation: Debugging DNS Resolution", url: "https://kubernetes.io/docs/tasks/administer-cluster/dns-debugging-resolution/"}
  en:
    title: The DNS server is running, but the kube-dns Service doesn't lead to it
    hints:
      - Try `nslookup {{api}}` in `{{web}}`. Which server does it ask, and what is behind that address?
      - Run `kubectl -n kube-system get endpointslices`.
    explanation: |
      The Service `kube-dns` selected `k8s-app=coredns`, but the DNS pods have the label `k8s-app=kube-dns`, as they do in clusters that run CoreDNS. Pods send their queries to that Service's cluster IP, which had no endpoints, while the DNS pods were healthy and idle.
  es:
    title: El servidor DNS funciona, pero el Service kube-dns no lleva hasta él
    hints:
      - Prueba `nslookup {{api}}` en `{{web}}`. ¿A qué servidor pregunta, y qué hay detrás de esa dirección?
      - Ejecuta `kubectl -n kube-system get endpointslices`.
    explanation: |
      El Service `kube-dns` seleccionaba `k8s-app=coredns`, pero los pods de DNS tienen la etiqueta `k8s-app=kube-dns`, igual que en los clústeres con CoreDNS. Los pods envían sus consultas a la IP de clúster de ese Service, que no tenía endpoints, mientras los pods de DNS estaban sanos y sin trabajo.
