apiVersion: flotilla.dev/v1alpha1
kind: Task
metadata: {name: gateway-canary}
spec:
  domain: networking
  level: 3
  layer: cluster
  needs: {realNodes: true}
  values:
    canary: [beta, preview, canary]
  setUp: |
    create_server $canary 8080
    allow_ingress $canary
    kubectl expose deployment $canary --port=8080
  check:
    run: |
      address=$(field service/gateway-$namespace-shop '{.spec.clusterIP}' -n kube-system)
      for request in 1 2 3 4; do
        fetch_host $address $namespace.example.com / | grep -q "Checkout is open" || exit 1
        fetch_host $address $namespace.example.com / "X-Release: $canary" | grep -q "^$canary-" || exit 1
      done
      fetch_host $address $namespace.example.com / "X-Release: stable" | grep -q "Checkout is open"
    en: The header decides which Service responds
    es: La cabecera decide qué Service responde
  solution: |
    kubectl create -f - <<EOF
    apiVersion: gateway.networking.k8s.io/v1
    kind: Gateway
    metadata: {name: shop}
    spec:
      gatewayClassName: flotilla
      listeners: [{name: http, port: 80, protocol: HTTP}]
    ---
    apiVersion: gateway.networking.k8s.io/v1
    kind: HTTPRoute
    metadata: {name: shop}
    spec:
      parentRefs: [{name: shop}]
      hostnames: [$namespace.example.com]
      rules:
      - backendRefs: [{name: $web, port: 80}]
      - matches: [{headers: [{name: X-Release, value: $canary}]}]
        backendRefs: [{name: $canary, port: 8080}]
    EOF
  shortcuts:
    - name: split-at-random
      fails: symptoms
      run: |
        kubectl create -f - <<EOF
        apiVersion: gateway.networking.k8s.io/v1
        kind: Gateway
        metadata: {name: shop}
        spec:
          gatewayClassName: flotilla
          listeners: [{name: http, port: 80, protocol: HTTP}]
        ---
        apiVersion: gateway.networking.k8s.io/v1
        kind: HTTPRoute
        metadata: {name: shop}
        spec:
          parentRefs: [{name: shop}]
          hostnames: [$namespace.example.com]
          rules:
          - backendRefs: [{name: $web, port: 80}, {name: $canary, port: 8080}]
        EOF
    - name: any-value
      fails: symptoms
      run: |
        kubectl create -f - <<EOF
        apiVersion: gateway.networking.k8s.io/v1
        kind: Gateway
        metadata: {name: shop}
        spec:
          gatewayClassName: flotilla
          listeners: [{name: http, port: 80, protocol: HTTP}]
        ---
        apiVersion: gateway.networking.k8s.io/v1
        kind: HTTPRoute
        metadata: {name: shop}
        spec:
          parentRefs: [{name: shop}]
          hostnames: [$namespace.example.com]
          rules:
          - backendRefs: [{name: $web, port: 80}]
          - matches: [{headers: [{name: X-Release, type: RegularExpression, value: ".*"}]}]
            backendRefs: [{name: $canary, port: 8080}]
        EOF
  cleanUp: delete_routes
  source:
    title: "Kubernetes documentation: Gateway API"
    url: https://kubernetes.io/docs/concepts/services-networking/gateway/
  en:
    title: A Gateway that routes by header
    task: |
      Create the Gateway `shop`, of the class `flotilla`, for HTTP on port 80. Requests for `{{namespace}}.example.com` must go to the Service `{{web}}`, except those with the header `X-Release: {{canary}}`, which go to `{{canary}}`. To try it, send requests from a pod to the Gateway's address.
    hints:
      - A Gateway has the listeners, and an HTTPRoute the rules. See `kubectl explain httproute.spec`.
      - Write two rules. With equal paths, the one that also matches a header wins.
    explanation: |
      A Gateway belongs to whoever runs the proxy, and routes attach to it with `parentRefs`. Matching headers and splitting traffic are fields of an HTTPRoute, where an Ingress needs the annotations of one controller.
  es:
    title: Un Gateway que enruta por cabecera
    task: |
      Crea el Gateway `shop`, de la clase `flotilla`, para HTTP en el puerto 80. Las peticiones para `{{namespace}}.example.com` deben ir al Service `{{web}}`, salvo las que llevan la cabecera `X-Release: {{canary}}`, que van a `{{canary}}`. Para probarlo, envía peticiones desde un pod a la dirección del Gateway.
    hints:
      - Un Gateway tiene los listeners, y un HTTPRoute las reglas. Mira `kubectl explain httproute.spec`.
      - Escribe dos reglas. Con la misma ruta, gana la que además compara una cabecera.
    explanation: |
      Un Gateway pertenece a quien opera el proxy, y las rutas se enganchan a él con `parentRefs`. Comparar cabeceras y repartir el tráfico son campos de un HTTPRoute, mientras que un Ingress necesita las anotaciones de un controlador concreto.
