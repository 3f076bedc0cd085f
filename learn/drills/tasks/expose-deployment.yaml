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
    remember_pods deployment/$backend
  check:
    run: fetch_from deployment/$web http://$backend | grep -q "^$backend-"
    en: "{{web}} reaches http://{{backend}}"
    es: "{{web}} llega a http://{{backend}}"
  solution: kubectl expose deployment $backend --port=80 --target-port=$backendPort
  otherSolutions:
    - name: alias
      run: |
        kubectl expose deployment $backend --name=$backend-pods --port=80 --target-port=$backendPort
        kubectl create -f - <<EOF
        apiVersion: v1
        kind: Service
        metadata: {name: $backend}
        spec: {type: ExternalName, externalName: $backend-pods.$namespace.svc.cluster.local}
        EOF
  restart: |
    roll_pods deployment/$backend
    # The pods of the old revision would keep serving while they terminate.
    recreate_pods $backend
  safeguards:
    - run: has_same_pods deployment/$backend
      en: The Deployment is unchanged
      es: El Deployment no ha cambiado
  shortcuts:
    - name: same-port
      fails: symptoms
      run: kubectl expose deployment $backend --port=80
    - name: deployment-changed
      fails: safeguards
      run: |
        kubectl patch deployment/$backend -p "$(cat <<EOF
        {"spec":{"template":{"spec":{"containers":[{"name":"main","ports":[{"name":"http","containerPort":$backendPort}]}]}}}}
        EOF
        )"
        kubectl create -f - <<EOF
        apiVersion: v1
        kind: Service
        metadata: {name: $backend}
        spec: {selector: {app: $backend}, ports: [{port: 80, targetPort: http}]}
        EOF
    - name: template-hash
      fails: restart
      run: |
        pod=$(kubectl get pods -l app=$backend -o 'jsonpath={.items[0].metadata.name}')
        hash=$(kubectl get pod $pod -o 'jsonpath={.metadata.labels.pod-template-hash}')
        kubectl create -f - <<EOF
        apiVersion: v1
        kind: Service
        metadata: {name: $backend}
        spec: {selector: {app: $backend, pod-template-hash: "$hash"}, ports: [{port: 80, targetPort: $backendPort}]}
        EOF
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
