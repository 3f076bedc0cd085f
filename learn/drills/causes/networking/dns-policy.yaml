apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: dns-policy}
spec:
  level: 2
  symptom: checkout-fails
  touches: [web]
  break: |
    redeploy $web '{"dnsPolicy":"Default"}'
  detect: test "$(pod_field deployment/$web dnsPolicy)" = Default
  claims:
    - says: it gives the pod the node's resolver configuration
      run: lacks svc.cluster.local kubectl exec deployment/$web -- cat /etc/resolv.conf
    - says: Which pods can resolve the names of Services
      run: shows svc.cluster.local kubectl exec $db-0 -- cat /etc/resolv.conf
  solution: |
    kubectl patch deployment $web -p '{"spec":{"template":{"spec":{"dnsPolicy":"ClusterFirst"}}}}'
  shortcuts:
    - name: use-the-cluster-ip
      fails: safeguards
      run: kubectl set env deployment/$web API_URL=http://$(field service/$api '{.spec.clusterIP}')
  source: {title: "CKA curriculum: Understand and use CoreDNS", url: "https://github.com/cncf/curriculum"}
  en:
    title: A pod's dnsPolicy bypasses the cluster's DNS
    hints:
      - Which pods can resolve the names of Services, and which can't?
      - Compare `/etc/resolv.conf` in `{{web}}` and in `{{db}}-0`. Which field of a pod decides what is in it?
    explanation: |
      `{{web}}` had `dnsPolicy: Default`. Despite its name, that isn't the default: it gives the pod the node's resolver configuration, which knows no Services. The default is `ClusterFirst`, which points the pod to the cluster's DNS server and adds the search domains.
  es:
    title: El dnsPolicy de un pod se salta el DNS del clúster
    hints:
      - ¿Qué pods pueden resolver los nombres de los Services, y cuáles no?
      - Compara `/etc/resolv.conf` en `{{web}}` y en `{{db}}-0`. ¿Qué campo de un pod decide su contenido?
    explanation: |
      `{{web}}` tenía `dnsPolicy: Default`. A pesar de su nombre, no es el valor predeterminado: da al pod la configuración de resolución del nodo, que no conoce los Services. El predeterminado es `ClusterFirst`, que dirige el pod al servidor DNS del clúster y añade los dominios de búsqueda.
