apiVersion: flotilla.dev/v1alpha1
kind: Task
metadata: {name: restrict-egress}
spec:
  domain: networking
  level: 3
  values:
    tracker: [ads, telemetry, tracker]
  setUp: |
    create_server $tracker $apiPort
    allow_ingress $tracker
  check:
    run: |
      address=$(pod_ip $tracker)
      fetch_from $db-0 http://$address:$apiPort
      kubectl exec deployment/$web -- sh -c "! timeout 1 wget -qO- http://$address:$apiPort"
    en: "{{web}} can't connect to {{tracker}}, and others still can"
    es: "{{web}} no puede conectarse a {{tracker}}, y los demás sí"
  solution: |
    kubectl create -f - <<EOF
    apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata: {name: $web-egress}
    spec:
      podSelector: {matchLabels: {app: $web}}
      policyTypes: [Egress]
      egress:
      - to: [{podSelector: {matchLabels: {app: $api}}}]
      - to: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: kube-system}}}]
        ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]
    EOF
  safeguards:
    - run: |
        for server in "$namespace/stranger $apiPort" "$namespace/$db $dbPort" "elsewhere/$api $apiPort" "kube-system/stranger 443" "internet 80" "internet 443"; do
          would_block "egress $namespace/$web $server"
        done
      en: "{{web}} can't connect to anything else that the shop doesn't need"
      es: "{{web}} no puede conectarse a nada más que la tienda no necesite"
    - run: |
        [ "$(field networkpolicy/$tracker '{.spec.ingress}')" = '[{}]' ]
      en: The policy of {{tracker}} is unchanged
      es: La política de {{tracker}} no ha cambiado
  shortcuts:
    - name: forget-dns
      fails: symptoms
      run: |
        kubectl create -f - <<EOF
        apiVersion: networking.k8s.io/v1
        kind: NetworkPolicy
        metadata: {name: $web-egress}
        spec:
          podSelector: {matchLabels: {app: $web}}
          policyTypes: [Egress]
          egress:
          - to: [{podSelector: {matchLabels: {app: $api}}}]
        EOF
        kubectl delete pods -l app=$web
    - name: all-but-tracker
      fails: safeguards
      run: |
        kubectl create -f - <<EOF
        apiVersion: networking.k8s.io/v1
        kind: NetworkPolicy
        metadata: {name: outgoing}
        spec: {podSelector: {matchLabels: {app: $web}}, policyTypes: [Egress], egress: [{to: [{podSelector: {matchExpressions: [{key: app, operator: NotIn, values: [$tracker]}]}}]}, {to: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: kube-system}}}], ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]}]}
        EOF
    - name: all-of-kube-system
      fails: safeguards
      run: |
        kubectl create -f - <<EOF
        apiVersion: networking.k8s.io/v1
        kind: NetworkPolicy
        metadata: {name: outgoing}
        spec: {podSelector: {matchLabels: {app: $web}}, policyTypes: [Egress], egress: [{to: [{podSelector: {matchLabels: {app: $api}}}], ports: [{port: $apiPort}]}, {to: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: kube-system}}}]}]}
        EOF
    - name: internet-open
      fails: safeguards
      run: |
        kubectl create -f - <<EOF
        apiVersion: networking.k8s.io/v1
        kind: NetworkPolicy
        metadata: {name: outgoing}
        spec: {podSelector: {matchLabels: {app: $web}}, policyTypes: [Egress], egress: [{to: [{podSelector: {matchLabels: {app: $api}}}], ports: [{port: $apiPort}]}, {to: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: kube-system}}}], ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]}, {to: [{ipBlock: {cidr: 0.0.0.0/0}}], ports: [{port: 80}, {port: 443}]}]}
        EOF
  source:
    title: "Kubernetes documentation: Network Policies"
    url: https://kubernetes.io/docs/concepts/services-networking/network-policies/
  en:
    title: A NetworkPolicy for outgoing connections
    task: |
      An audit found that `{{web}}` can connect to anything, such as the pod of `{{tracker}}`. Restrict its outgoing connections to what the shop needs. Leave `{{tracker}}` and its policy as they are.
    hints:
      - Once an `Egress` policy selects a pod, everything that no policy allows is denied.
      - "`{{web}}` also has to resolve the name `{{api}}`. The policy `{{api}}-egress` shows how."
    explanation: |
      An egress policy must allow DNS, over UDP and TCP, or the pod can't resolve the names that it may connect to. Responses to allowed incoming connections need no rule.
  es:
    title: Una NetworkPolicy para las conexiones salientes
    task: |
      Una auditoría descubrió que `{{web}}` puede conectarse a cualquier cosa, como el pod de `{{tracker}}`. Limita sus conexiones salientes a lo que la tienda necesita. Deja `{{tracker}}` y su política como están.
    hints:
      - Cuando una política `Egress` selecciona un pod, se deniega todo lo que ninguna política permite.
      - "`{{web}}` también tiene que resolver el nombre `{{api}}`. La política `{{api}}-egress` muestra cómo."
    explanation: |
      Una política de salida debe permitir el DNS, por UDP y TCP, o el pod no podrá resolver los nombres a los que puede conectarse. Las respuestas a conexiones entrantes permitidas no necesitan ninguna regla.
