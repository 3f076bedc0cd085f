apiVersion: flotilla.dev/v1alpha1
kind: Task
metadata: {name: node-port}
spec:
  domain: networking
  level: 1
  values:
    nodePort: [30617, 31284, 32093]
  check:
    run: |
      for node in $workers; do
        address=$(field node/$node '{.status.addresses[?(@.type=="InternalIP")].address}' | cut -d' ' -f1)
        fetch_from $db-0 http://$address:$nodePort/ | grep -q "Checkout is open" || exit 1
      done
    en: Every worker serves the shop on port {{nodePort}}
    es: Cada worker sirve la tienda en el puerto {{nodePort}}
  solution: kubectl patch service $web -p '{"spec":{"type":"NodePort","ports":[{"port":80,"nodePort":'$nodePort'}]}}'
  safeguards:
    - run: |
        # The check's requests come from a pod, to which that policy doesn't apply.
        kubectl get services -o 'jsonpath={range .items[*]}{.spec.ports[*].nodePort} {.spec.externalTrafficPolicy}{"\n"}{end}' | grep -q "$nodePort.* Cluster"
      en: "Workers without a pod of {{web}} also serve clients from outside"
      es: "Los workers sin un pod de {{web}} también atienden a clientes externos"
  shortcuts:
    - name: random-port
      fails: symptoms
      run: kubectl patch service $web -p '{"spec":{"type":"NodePort"}}'
    - name: local-traffic
      fails: safeguards
      run: |
        kubectl patch service/$web -p "$(cat <<EOF
        {"spec":{"type":"NodePort","externalTrafficPolicy":"Local","ports":[{"port":80,"nodePort":$nodePort}]}}
        EOF
        )"
  source:
    title: "Kubernetes documentation: Service"
    url: https://kubernetes.io/docs/concepts/services-networking/service/
  en:
    title: A Service on a fixed node port
    task: |
      A load balancer outside the cluster will send the shop's customers to port {{nodePort}} of every worker. Make `{{web}}` respond there.
    hints:
      - Which type of Service opens a port on every node?
      - Kubernetes picks a random port unless you set `nodePort` in the Service's `ports`.
    explanation: |
      With `type: NodePort`, kube-proxy accepts connections on that port of every node, also of those without a pod, and forwards them to an endpoint. Node ports are unique in the cluster, and by default between 30000 and 32767.
  es:
    title: Un Service en un puerto de nodo fijo
    task: |
      Un balanceador de fuera del clúster enviará a los clientes de la tienda al puerto {{nodePort}} de cada worker. Haz que `{{web}}` responda ahí.
    hints:
      - ¿Qué tipo de Service abre un puerto en todos los nodos?
      - Kubernetes elige un puerto al azar salvo que pongas `nodePort` en los `ports` del Service.
    explanation: |
      Con `type: NodePort`, kube-proxy acepta conexiones en ese puerto de todos los nodos, también de los que no tienen ningún pod, y las reenvía a un endpoint. Los puertos de nodo son únicos en el clúster, y por defecto van del 30000 al 32767.
