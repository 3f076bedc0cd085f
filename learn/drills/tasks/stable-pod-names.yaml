apiVersion: flotilla.dev/v1alpha1
kind: Task
metadata: {name: stable-pod-names}
spec:
  domain: networking
  level: 2
  values:
    cache: [sessions, queue, shards]
  setUp: |
    create_server $cache 8080 2 StatefulSet
    allow_ingress $cache
  check:
    run: for i in 0 1; do [ "$(fetch_from deployment/$web http://$cache-$i.$cache:8080)" = $cache-$i ] || exit 1; done
    en: Each pod of {{cache}} responds under its own name
    es: Cada pod de {{cache}} responde con su propio nombre
  solution: kubectl create service clusterip $cache --clusterip=None --tcp=8080
  restart: roll_pods statefulset/$cache
  shortcuts:
    - name: other-name
      fails: symptoms
      run: kubectl create service clusterip $cache-pods --clusterip=None --tcp=8080
    - name: revision-hash
      fails: restart
      run: |
        hash=$(kubectl get pod $cache-0 -o 'jsonpath={.metadata.labels.controller-revision-hash}')
        kubectl create -f - <<EOF
        apiVersion: v1
        kind: Service
        metadata: {name: $cache}
        spec: {clusterIP: None, selector: {app: $cache, controller-revision-hash: $hash}, ports: [{port: 8080}]}
        EOF
  source:
    title: "Kubernetes documentation: DNS for Services and Pods"
    url: https://kubernetes.io/docs/concepts/services-networking/dns-pod-service/
  en:
    title: DNS names for the pods of a StatefulSet
    task: |
      Clients must reach each pod of the StatefulSet `{{cache}}` individually, as `{{cache}}-0.{{cache}}:8080` and `{{cache}}-1.{{cache}}:8080`, also after it has been replaced. Make these names resolve.
    hints:
      - The StatefulSet's `serviceName` names an object that doesn't exist.
      - Create a headless Service that selects the pods.
    explanation: |
      A StatefulSet gives each pod a `hostname`, and its `serviceName` as the `subdomain`. The cluster's DNS publishes POD.SERVICE once a Service of that name selects the pod and the pod is ready. The StatefulSet doesn't create that Service.
  es:
    title: Nombres DNS para los pods de un StatefulSet
    task: |
      Los clientes deben llegar a cada pod del StatefulSet `{{cache}}` por separado, como `{{cache}}-0.{{cache}}:8080` y `{{cache}}-1.{{cache}}:8080`, también después de que se sustituya. Haz que esos nombres se resuelvan.
    hints:
      - El `serviceName` del StatefulSet nombra un objeto que no existe.
      - Crea un Service headless que seleccione los pods.
    explanation: |
      Un StatefulSet da a cada pod un `hostname`, y su `serviceName` como `subdomain`. El DNS del clúster publica POD.SERVICE cuando un Service con ese nombre selecciona el pod y el pod está listo. El StatefulSet no crea ese Service.
