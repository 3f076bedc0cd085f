apiVersion: flotilla.dev/v1alpha1
kind: Task
metadata: {name: expose-deployment}
spec:
  domain: networking
  level: 1
  values:
    backend: [search, reviews, catalog]
    backendPort: [3000, 7000, 9090]
  setUp: |
    create_server $backend $backendPort 2
    allow_ingress $backend
  check:
    run: fetch_from deployment/$web http://$backend | grep -q "^$backend-"
    en: "{{web}} reaches http://{{backend}}"
    es: "{{web}} llega a http://{{backend}}"
  solution: kubectl expose deployment $backend --port=80 --target-port=$backendPort
  restart: recreate_pods $backend
  safeguards:
    - run: shows "httpd -f -p $backendPort " pod_field deployment/$backend 'containers[0].command'
      en: The Deployment is unchanged
      es: El Deployment no ha cambiado
  shortcuts:
    - name: same-port
      fails: symptoms
      run: kubectl expose deployment $backend --port=80
  source:
    title: "Kubernetes documentation: Service"
    url: https://kubernetes.io/docs/concepts/services-networking/service/
  en:
    title: A Service for a Deployment
    task: |
      The pods of the Deployment `{{backend}}` serve HTTP. Make them reachable for `{{web}}` as `http://{{backend}}`, on port 80. Don't change the Deployment.
    hints:
      - The container's command says on which port it listens.
      - See `--target-port` in `kubectl expose --help`.
    explanation: |
      A Service has a DNS name and a `port`, and forwards connections to the `targetPort` of the pods that its selector matches. `containerPort` is only documentation, so a Service works without it.
  es:
    title: Un Service para un Deployment
    task: |
      Los pods del Deployment `{{backend}}` sirven HTTP. Haz que `{{web}}` llegue a ellos como `http://{{backend}}`, en el puerto 80. No cambies el Deployment.
    hints:
      - El comando del contenedor dice en qué puerto escucha.
      - Mira `--target-port` en `kubectl expose --help`.
    explanation: |
      Un Service tiene un nombre DNS y un `port`, y reenvía las conexiones al `targetPort` de los pods que encajan con su selector. `containerPort` es solo documentación, así que un Service funciona sin él.
