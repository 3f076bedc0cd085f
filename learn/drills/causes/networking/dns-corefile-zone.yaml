apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: dns-corefile-zone}
spec:
  level: 3
  layer: cluster
  needs: {realNodes: true}
  symptom: checkout-fails
  touches: [dns]
  break: |
    kubectl -n kube-system get configmap coredns -o yaml | sed 's/kubernetes cluster.local/kubernetes cluster.internal/' | kubectl replace -f -
  detect: field configmap/coredns '{.data.Corefile}' -n kube-system | grep -q 'kubernetes cluster.internal in-addr'
  claims:
    - says: The DNS server is running
      run: pods_are_ready -n kube-system -l k8s-app=kube-dns
    - says: still gave pods search domains under `cluster.local`
      run: shows "^search $namespace.svc.cluster.local" kubectl exec deployment/$web -- cat /etc/resolv.conf
  solution: |
    kubectl -n kube-system get configmap coredns -o yaml | sed 's/kubernetes cluster.internal/kubernetes cluster.local/' | kubectl replace -f -
  shortcuts:
    - {name: use-cluster-ips, fails: safeguards, run: use_cluster_ips}
  cleanUp: |
    kubectl -n kube-system get configmap coredns -o yaml | sed 's/kubernetes cluster.internal/kubernetes cluster.local/' | kubectl replace -f -
  source: {title: "CKA curriculum: Understand and use CoreDNS", url: "https://github.com/cncf/curriculum"}
  en:
    title: The Corefile serves another domain than the pods search
    hints:
      - The DNS server is running and reachable. Which full name does a pod ask for when it looks up `{{api}}`?
      - Compare the search domains in a pod's `/etc/resolv.conf` with the ConfigMap `coredns` in `kube-system`.
    explanation: |
      The `kubernetes` plugin in the Corefile was changed to serve `cluster.internal`. The kubelets still gave pods search domains under `cluster.local`, so the DNS server treated every Service's name as an external one and forwarded it. The cluster domain is set in both places, and they must agree.
  es:
    title: El Corefile sirve un dominio distinto del que buscan los pods
    hints:
      - El servidor DNS funciona y es accesible. ¿Por qué nombre completo pregunta un pod cuando busca `{{api}}`?
      - Compara los dominios de búsqueda del `/etc/resolv.conf` de un pod con el ConfigMap `coredns` de `kube-system`.
    explanation: |
      El plugin `kubernetes` del Corefile se cambió para servir `cluster.internal`. Los kubelets seguían dando a los pods dominios de búsqueda bajo `cluster.local`, así que el servidor DNS trataba el nombre de cada Service como externo y lo reenviaba. El dominio del clúster se configura en los dos sitios, y deben coincidir.
