apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: service-headless}
spec:
  level: 3
  symptom: checkout-fails
  touches: [service/db]
  break: |
    kubectl delete service $db
    kubectl create -f - <<EOF
    apiVersion: v1
    kind: Service
    metadata: {name: $db, labels: {app: $db}}
    spec:
      clusterIP: None
      selector: {app: $db}
      ports: [{name: http, port: 80, targetPort: http}]
    EOF
  detect: |
    [ "$(field service/$db '{.spec.clusterIP}')" = None ] && ! field configmap/$api-env '{.data.DB_URL}' | grep -q :$dbPort
  claims:
    - says: resolves directly to its pods
      run: |
        shows "Address: $(pod_ip $db)" resolve_in deployment/$api $db
  solution: |
    kubectl delete service $db
    kubectl create -f - <<EOF
    apiVersion: v1
    kind: Service
    metadata: {name: $db, labels: {app: $db}}
    spec:
      selector: {app: $db}
      ports: [{name: http, port: 80, targetPort: http}]
    EOF
  shortcuts:
    - name: call-the-pod-directly
      fails: restart
      run: kubectl set env deployment/$api DB_URL=http://$(field pod/$db-0 '{.status.podIP}'):$dbPort
  source: {title: "CKA curriculum: Use ClusterIP, NodePort, LoadBalancer service types and endpoints", url: "https://github.com/cncf/curriculum"}
  en:
    title: A headless Service doesn't translate its port to the target port
    hints:
      - Find the connection that fails, and look up its name with `nslookup` in the calling pod. Whose address is that?
      - "`{{db}}` has no cluster IP. What would turn port 80 into port {{dbPort}}?"
    explanation: |
      The Service `{{db}}` was recreated with `clusterIP: None`. The name of a headless Service resolves directly to its pods, and kube-proxy isn't involved, so nothing mapped port 80 to {{dbPort}}. Either clients use the container's port, or the Service gets a cluster IP again. `clusterIP` is immutable, so that means recreating it.
  es:
    title: Un Service headless no traduce su puerto al puerto de destino
    hints:
      - Encuentra la conexión que falla y resuelve su nombre con `nslookup` en el pod que llama. ¿De quién es esa dirección?
      - "`{{db}}` no tiene IP de clúster. ¿Qué convertiría el puerto 80 en el {{dbPort}}?"
    explanation: |
      El Service `{{db}}` se volvió a crear con `clusterIP: None`. El nombre de un Service headless se resuelve directamente a sus pods, sin que intervenga kube-proxy, así que nada traducía el puerto 80 al {{dbPort}}. O los clientes usan el puerto del contenedor, o el Service recupera una IP de clúster. `clusterIP` es inmutable, así que hay que volver a crearlo.
