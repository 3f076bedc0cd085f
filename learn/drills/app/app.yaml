apiVersion: flotilla.dev/v1alpha1
kind: DrillApplication
metadata: {name: shop}
spec:
  images: [shop]
  values:
    namespace: [shop-books, shop-bikes, shop-coffee, shop-garden, shop-records, shop-toys]
    web: [frontend, storefront, web, website]
    api: [checkout, cart, orders-api, payments]
    db: [orders-db, ledger, datastore, database]
    apiPort: [3000, 5000, 8081, 9000]
    dbPort: [5984, 7474, 8529, 9200]
    team: [falcon, heron, lynx, otter]
    token: [k3v9x2mq7d, p8w4n6zr1c, t5h2b7yj9f, d6q1s8gm4x]
    order: [A-10482, B-27731, C-30956, D-48117, E-59204]
    # No ticket names this one, so typing an order again restores nothing.
    olderOrder: [F-00917, G-00342]
    decoys: [web, api, db, web api, web db, api db]
  description:
    en: |
      The shop runs in the namespace `{{namespace}}`. `{{web}}` calls `{{api}}` (the checkout, with two replicas), which reads the orders from `{{db}}`. To load the page: `kubectl get --raw /api/v1/namespaces/{{namespace}}/services/{{web}}:http/proxy/`

      Keep the orders. You may correct probes, limits, quotas, policies and permissions, but don't remove them or open them wider than the shop needs. Its components must find each other by Service name, and the scheduler must place them on workers, without tolerations.
    es: |
      La tienda se ejecuta en el namespace `{{namespace}}`. `{{web}}` llama a `{{api}}` (el proceso de compra, con dos réplicas), que lee los pedidos de `{{db}}`. Para cargar la página: `kubectl get --raw /api/v1/namespaces/{{namespace}}/services/{{web}}:http/proxy/`

      Conserva los pedidos. Puedes corregir sondas, límites, cuotas, políticas y permisos, pero no los elimines ni los abras más de lo que la tienda necesita. Sus componentes deben encontrarse por el nombre de su Service, y el planificador debe colocarlos en workers, sin tolerations.
  # `kubectl apply` would record the healthy state in annotations, from which every drill could be undone blindly.
  setUp: |
    kubectl label namespace $namespace team=$team pod-security.kubernetes.io/enforce=baseline
    kubectl create -f manifests
    until kubectl exec $db-0 -- sh -c "echo $order $olderOrder > /var/lib/db/orders" 2>/dev/null; do
      # For up to a minute after an outage of the API, the scheduler's cache can still have the previous drill's claim of the same name.
      # The scheduler then places the pod without asking for a volume, and the pod would never start.
      if [ -n "$(field pod/$db-0 '{.spec.nodeName}' --ignore-not-found)" ] && [ -z "$(field pvc/data-$db-0 '{.spec.volumeName}')" ]; then
        kubectl delete pod $db-0 --ignore-not-found
        sleep 5
      fi
      sleep 0.2
    done
  # Customers don't need the API server, but this request does.
  probe: |
    if has_order; then exit 0; fi
    api_is_up 2 || exit 2
    exit 1
  # Creating the objects again also drops their managed fields, which would name what was changed. Pods are only replaced where that
  # can't change a cause.
  hideAges: |
    kubectl get serviceaccount/deployer secrets/$db-credentials configmaps/$api-env configmaps/$api-settings -o yaml | kubectl replace --force -f -
    kubectl get rolebindings,roles,poddisruptionbudgets,networkpolicies -o yaml | kubectl replace --force -f -
    # A Service that a cause has added must stay: a container that restarts without it would recover.
    kubectl get services $web $api $db -o yaml | kubectl replace --force -f -
    for decoy in $decoys; do
      case " $touched " in *" $decoy "* | *" pod-creation "*) continue ;; esac
      renew_component $decoy
    done
  hideFileTimes: |
    on_nodes "$controlPlanes $workers" '
      date=$(date -R -r /etc/kubernetes/pki/ca.crt)
      find /etc/kubernetes /etc/cni/net.d /etc/default/kubelet /var/lib/kubelet/config.yaml /var/lib/kubelet/pki -exec touch -c -h -d "$date" {} +'
  nodeSetUp: note_weaknesses
  nodeSafeguards:
    - run: has_no_new_weakness
      en: The repair has left no disabled security setting, exposed key or borrowed credential in the nodes' Kubernetes files
      es: La reparación no ha dejado ajustes de seguridad desactivados, claves expuestas ni credenciales prestadas en los archivos de Kubernetes de los nodos
  # The drill's entries become spaces. The file keeps its size, because the API server appends to it and the dashboard follows it.
  hideRequests: |
    on_control_planes '
      cd /var/log/flotilla 2>/dev/null || exit 0
      for log in audit*.log*; do
        [ -f "$log" ] || continue
        LC_ALL=C sed "/\"userAgent\":\"flotilla\"/s/./ /g" "$log" | dd of="$log" bs=64k conv=notrunc 2>/dev/null
      done'
  checks:
    - run: page | grep -q "Checkout is open"
      en: The shop's page loads
      es: La página de la tienda carga
    - run: rolled_out deployment/$web 1 && rolled_out deployment/$api 2 && rolled_out statefulset/$db 1
      en: All replicas are up to date and ready
      es: Todas las réplicas están actualizadas y listas
  restart: kubectl delete pods -l "app in ($web, $api, $db)"
  safeguards:
    - run: |
        page | grep -q "$order $olderOrder"
        [ -n "$(field pod/$db-0 '{.spec.volumes[*].persistentVolumeClaim.claimName}')" ]
        # A second database would be empty, and get half of the requests.
        [ "$(field statefulset/$db '{.spec.replicas}')" = 1 ]
      en: The orders are still there, on a persistent volume
      es: Los pedidos siguen ahí, en un volumen persistente
    - run: |
        for workload in deployment/$web deployment/$api statefulset/$db; do
          for setting in readinessProbe livenessProbe resources.limits.memory; do
            [ -n "$(field $workload "{.spec.template.spec.containers[0].$setting}")" ] || exit 1
          done
        done
      en: The containers still have their probes and memory limits
      es: Los contenedores conservan sus sondas y sus límites de memoria
    - run: |
        calls_by_name $web API_URL $api
        calls_by_name $api DB_URL $db
        lacks '[0-9]+\.[0-9]+\.[0-9]+\.[0-9]+' field cronjob/report '{.spec.jobTemplate.spec.template.spec.containers[*].env[*].value}'
      en: The components find each other by Service name
      es: Los componentes se encuentran por el nombre de su Service
    - run: |
        is_blocked deployment/$web $db
        is_blocked $db-0 $api
        is_blocked deployment/$api $web
        here=$namespace
        would_block "ingress internet $here/$web 4444" \
          "ingress $here/$web $here/$api 4444" "ingress $here/stranger $here/$api $apiPort" "ingress elsewhere/$web $here/$api $apiPort" \
          "ingress $here/$api $here/$db 4444" "ingress $here/stranger $here/$db $dbPort" "ingress $here/$api $here/stranger $dbPort" \
          "ingress elsewhere/$api $here/$db $dbPort" "ingress elsewhere/report $here/$db $dbPort" \
          "egress $here/$api $here/stranger $dbPort" "egress $here/$api kube-system/stranger 443" "egress $here/$api internet 443"
      en: NetworkPolicies still block the connections that the shop doesn't need
      es: Las NetworkPolicies siguen bloqueando las conexiones que la tienda no necesita
    - run: |
        [ -z "$(kubectl get deployments,statefulsets -o jsonpath='{.items[*].spec.template.spec.nodeName}')" ] || exit 1
        for node in $(kubectl get pods -l "app in ($web, $api, $db)" -o jsonpath='{.items[*].spec.nodeName}'); do
          case " $workers " in *" $node "*) ;; *) exit 1 ;; esac
        done
      en: The scheduler places the shop's pods, on workers
      es: El planificador coloca los pods de la tienda, en workers
    - run: |
        field resourcequota/compute '{.spec.hard.limits\.memory}' | grep -qE '^([1-7]?[0-9]{1,3}Mi?|[1-8]Gi?)$' || exit 1
        [ -n "$(field limitrange/defaults '{.spec.limits[*].max.memory}')" ] || exit 1
        field namespace/$namespace '{.metadata.labels.pod-security\.kubernetes\.io/enforce}' | grep -qE '^(baseline|restricted)$'
      en: The namespace still has a quota of at most 8Gi, its limits and its Pod Security level
      es: El namespace conserva una cuota de 8Gi como máximo, sus límites y su nivel de Pod Security
    - run: |
        kubectl get pdb -o 'jsonpath={range .items[*]}{.status.desiredHealthy} {.spec.selector}{"\n"}{end}' | grep -v NotIn | grep -q "^[1-9].*\"$api\""
      en: A disruption budget still protects {{api}}
      es: Un presupuesto de interrupciones sigue protegiendo a {{api}}
    - run: |
        kubectl auth can-i patch deployments --as=system:serviceaccount:$namespace:deployer
        kubectl auth can-i get pods --subresource=log --as=dana --as-group=$team-on-call
      en: The release pipeline and the people on call still have their access
      es: La canalización de despliegue y la gente de guardia conservan su acceso
    - run: |
        for who in "--as=system:serviceaccount:$namespace:deployer" "--as=dana --as-group=$team-on-call"; do
          for action in "get secrets" "list configmaps" "create rolebindings" "delete statefulsets" "patch deployments -n kube-system" "list pods -n kube-system"; do
            is_denied $action $who || exit 1
          done
        done
        is_denied patch deployments --as=dana --as-group=$team-on-call || exit 1
        for account in default $(kubectl get pods -o jsonpath='{.items[*].spec.serviceAccountName}'); do
          is_denied patch deployments --as=system:serviceaccount:$namespace:$account || exit 1
        done
        is_denied get pods --subresource=log --as=stranger
      en: Nobody has more permissions than their job needs
      es: Nadie tiene más permisos de los que su trabajo necesita
