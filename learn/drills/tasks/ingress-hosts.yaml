apiVersion: flotilla.dev/v1alpha1
kind: Task
metadata: {name: ingress-hosts}
spec:
  domain: networking
  level: 2
  layer: cluster
  needs: {realNodes: true}
  values:
    second: [blog, help, status]
  setUp: |
    create_server $second 8080
    allow_ingress $second
    kubectl expose deployment $second --port=8080
  check:
    run: |
      fetch_host $(ingress_address) $namespace.example.com / | grep -q "Checkout is open"
      fetch_host $(ingress_address) $namespace.example.com /healthz
      fetch_host $(ingress_address) $second.$namespace.example.com /index.html | grep -q "^$second-"
      shows 404 fetch_host $(ingress_address) other.example.com /
    en: Each host leads to its Service, and no other host does
    es: Cada host lleva a su Service, y ningún otro
  solution: kubectl create ingress shop --rule="$namespace.example.com/*=$web:80" --rule="$second.$namespace.example.com/*=$second:8080"
  shortcuts:
    - name: exact-paths
      fails: symptoms
      run: kubectl create ingress shop --rule="$namespace.example.com/=$web:80" --rule="$second.$namespace.example.com/=$second:8080"
    - name: every-host
      fails: symptoms
      run: kubectl create ingress shop --rule="/*=$web:80" --rule="$second.$namespace.example.com/*=$second:8080"
  cleanUp: delete_routes
  source:
    title: "Kubernetes documentation: Ingress"
    url: https://kubernetes.io/docs/concepts/services-networking/ingress/
  en:
    title: An Ingress for two hosts
    task: |
      Publish two Services through the cluster's default Ingress class, with all of their paths: `{{web}}` as `{{namespace}}.example.com`, and `{{second}}` as `{{second}}.{{namespace}}.example.com`. No other host may lead to them. To try it, send a request with that `Host` header from a pod to `ingress.kube-system`.
    hints:
      - An Ingress refers to the port of a Service. See `kubectl get services`.
      - "`pathType: Prefix` with `/` matches all paths. In `kubectl create ingress --rule`, that is `HOST/*`."
    explanation: |
      An Ingress is a list of rules, which a controller turns into the configuration of a proxy. The proxy picks a rule by the `Host` header and the path, so many sites share one address.
  es:
    title: Un Ingress para dos hosts
    task: |
      Publica dos Services mediante la clase de Ingress por defecto del clúster, con todas sus rutas: `{{web}}` como `{{namespace}}.example.com`, y `{{second}}` como `{{second}}.{{namespace}}.example.com`. Ningún otro host debe llevar a ellos. Para probarlo, envía desde un pod una petición con esa cabecera `Host` a `ingress.kube-system`.
    hints:
      - Un Ingress se refiere al puerto de un Service. Mira `kubectl get services`.
      - "`pathType: Prefix` con `/` encaja con todas las rutas. En `kubectl create ingress --rule`, eso es `HOST/*`."
    explanation: |
      Un Ingress es una lista de reglas, que un controlador convierte en la configuración de un proxy. El proxy elige una regla por la cabecera `Host` y la ruta, así que muchos sitios comparten una dirección.
