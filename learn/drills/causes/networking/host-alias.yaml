apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: host-alias}
spec:
  level: 3
  symptom: checkout-fails
  touches: [web, service/api]
  break: |
    redeploy $web '{"hostAliases":[{"ip":"'$(field service/$api '{.spec.clusterIP}')'","hostnames":["'$api'"]}]}'
    # Another Service holds the old address meanwhile, so that the new one differs.
    old_address=$(field service/$api '{.spec.clusterIP}')
    kubectl delete service $api
    kubectl create service clusterip placeholder --tcp=80 --clusterip=$old_address
    kubectl create -f - <<EOF
    apiVersion: v1
    kind: Service
    metadata: {name: $api, labels: {app: $api}}
    spec:
      selector: {app: $api}
      ports: [{name: http, port: 80, targetPort: http}]
    EOF
    kubectl delete service placeholder
  detect: test -n "$(pod_field deployment/$web hostAliases)"
  claims:
    - says: which the kubelet writes into `/etc/hosts`
      run: shows "^[0-9.]+\s+$api\$" kubectl exec deployment/$web -- cat /etc/hosts
    - says: got another cluster IP
      run: lacks "^$(cluster_ip $api)\s" kubectl exec deployment/$web -- cat /etc/hosts
  solution: |
    kubectl patch deployment $web --type=json -p '[{"op":"remove","path":"/spec/template/spec/hostAliases"}]'
  otherSolutions:
    - name: qualified-service-name
      run: |
        kubectl set env deployment/$web API_URL=http://$api.$namespace.svc.cluster.local
  shortcuts:
    - name: update-the-address
      fails: safeguards
      run: |
        kubectl patch deployment $web --type=json -p '[{"op":"replace","path":"/spec/template/spec/hostAliases/0/ip","value":"'$(field service/$api '{.spec.clusterIP}')'"}]'
  source: {title: "CKA curriculum: Troubleshoot services and networking", url: "https://github.com/cncf/curriculum"}
  en:
    title: A hostAliases entry pins a Service's name to an old address
    hints:
      - Run `wget -O- {{api}}` in `{{web}}`. Which address does it connect to, and which one does the Service have?
      - A resolver reads a file before it asks DNS. Look at `/etc/hosts` in the pod.
    explanation: |
      `{{web}}` had a `hostAliases` entry for `{{api}}`, which the kubelet writes into `/etc/hosts`. That worked until the Service was recreated and got another cluster IP. `/etc/hosts` takes precedence over DNS, so the correct record was never asked for. Remove the entry: with an updated address, it would fail again in the same way.
  es:
    title: Una entrada de hostAliases fija el nombre de un Service a una dirección antigua
    hints:
      - Ejecuta `wget -O- {{api}}` en `{{web}}`. ¿A qué dirección se conecta, y cuál tiene el Service?
      - Un resolver lee un archivo antes de preguntar al DNS. Mira `/etc/hosts` en el pod.
    explanation: |
      `{{web}}` tenía una entrada de `hostAliases` para `{{api}}`, que el kubelet escribe en `/etc/hosts`. Funcionó hasta que el Service se volvió a crear y recibió otra IP de clúster. `/etc/hosts` tiene prioridad sobre el DNS, así que nunca se consultaba el registro correcto. Elimina la entrada: con la dirección actualizada, volvería a fallar igual.
