apiVersion: flotilla.dev/v1alpha1
kind: Task
metadata: {name: allow-one-client}
spec:
  domain: networking
  level: 2
  values:
    backend: [search, reviews, catalog]
    backendPort: [3000, 7000, 9090]
  setUp: |
    create_server $backend $backendPort
    kubectl expose deployment $backend --port=80 --target-port=$backendPort
  check:
    run: fetch_from deployment/$web http://$backend
    en: "{{web}} reaches {{backend}}"
    es: "{{web}} llega a {{backend}}"
  solution: |
    kubectl create -f - <<EOF
    apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata: {name: $backend}
    spec:
      podSelector: {matchLabels: {app: $backend}}
      ingress:
      - from: [{podSelector: {matchLabels: {app: $web}}}]
        ports: [{port: $backendPort}]
    EOF
  restart: recreate_pods $backend
  safeguards:
    - run: |
        kubectl exec $db-0 -- sh -c "! timeout 1 wget -qO- http://$backend"
        for client in $namespace/stranger elsewhere/$web internet; do would_block "ingress $client $namespace/$backend $backendPort"; done
      en: Other pods can't reach {{backend}}
      es: Los demás pods no llegan a {{backend}}
  shortcuts:
    - name: allow-everyone
      fails: safeguards
      run: allow_ingress $backend
    - name: any-namespace
      fails: safeguards
      run: |
        kubectl create -f - <<EOF
        apiVersion: networking.k8s.io/v1
        kind: NetworkPolicy
        metadata: {name: $backend}
        spec: {podSelector: {matchLabels: {app: $backend}}, ingress: [{from: [{namespaceSelector: {}, podSelector: {matchLabels: {app: $web}}}]}]}
        EOF
  source:
    title: "Kubernetes documentation: Network Policies"
    url: https://kubernetes.io/docs/concepts/services-networking/network-policies/
  en:
    title: A NetworkPolicy that admits one client
    task: |
      The new Service `{{backend}}` is unreachable, because this namespace denies all incoming connections by default. Allow the pods of `{{web}}` to call it, and no others.
    hints:
      - Policies add up. Write one that selects the pods of `{{backend}}`.
      - If you name a port, it is the pod's and not the Service's.
    explanation: |
      `podSelector` chooses the pods that a policy protects, and `from` their clients. A policy sees a connection after the Service's address has been replaced, so its port is {{backendPort}}.
  es:
    title: Una NetworkPolicy que admite a un cliente
    task: |
      No se puede llegar al nuevo Service `{{backend}}`, porque este namespace deniega todas las conexiones entrantes por defecto. Permite que lo llamen los pods de `{{web}}`, y ningún otro.
    hints:
      - Las políticas se suman. Escribe una que seleccione los pods de `{{backend}}`.
      - Si indicas un puerto, es el del pod y no el del Service.
    explanation: |
      `podSelector` elige los pods que protege una política, y `from` sus clientes. Una política ve la conexión después de sustituirse la dirección del Service, así que su puerto es {{backendPort}}.
