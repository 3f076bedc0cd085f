apiVersion: flotilla.dev/v1alpha1
kind: Task
metadata: {name: sticky-sessions}
spec:
  domain: networking
  level: 2
  needs: {realNodes: true}
  values:
    basket: [basket, wishlist, login]
    minutes: [10, 20, 45]
  setUp: |
    create_server $basket 8080 3
    allow_ingress $basket
    kubectl expose deployment $basket --port=80 --target-port=8080
  check:
    run: |
      rolled_out deployment/$basket 3
      first=$(fetch_from deployment/$web http://$basket)
      for request in $(seq 12); do [ "$(fetch_from deployment/$web http://$basket)" = "$first" ] || exit 1; done
    en: A client always gets the same of the three pods
    es: Un cliente llega siempre al mismo de los tres pods
  checks:
    - run: |
        [ "$(field service/$basket '{.spec.sessionAffinityConfig.clientIP.timeoutSeconds}')" = $((minutes * 60)) ]
      en: That lasts for {{minutes}} idle minutes
      es: Eso dura {{minutes}} minutos de inactividad
  solution: kubectl patch service $basket -p '{"spec":{"sessionAffinity":"ClientIP","sessionAffinityConfig":{"clientIP":{"timeoutSeconds":'$((minutes * 60))'}}}}'
  shortcuts:
    - name: one-replica
      fails: symptoms
      run: kubectl scale deployment $basket --replicas=1
  source:
    title: "Kubernetes documentation: Virtual IPs and Service Proxies"
    url: https://kubernetes.io/docs/reference/networking/virtual-ips/
  en:
    title: Session affinity for a Service
    task: |
      The three pods of `{{basket}}` keep sessions in memory. Make the Service `{{basket}}` send all connections of a client to the same pod, until that client has been idle for {{minutes}} minutes.
    hints:
      - See `kubectl explain service.spec`.
      - The timeout is in `sessionAffinityConfig`, in seconds.
    explanation: |
      With `sessionAffinity: ClientIP`, kube-proxy remembers an endpoint for each client address. Clients behind one proxy or NAT count as one, and a session is still lost when its pod is replaced.
  es:
    title: Afinidad de sesión en un Service
    task: |
      Los tres pods de `{{basket}}` guardan las sesiones en memoria. Haz que el Service `{{basket}}` envíe todas las conexiones de un cliente al mismo pod, hasta que ese cliente lleve {{minutes}} minutos inactivo.
    hints:
      - Mira `kubectl explain service.spec`.
      - El plazo está en `sessionAffinityConfig`, en segundos.
    explanation: |
      Con `sessionAffinity: ClientIP`, kube-proxy recuerda un endpoint para cada dirección de cliente. Los clientes detrás de un mismo proxy o NAT cuentan como uno, y una sesión se sigue perdiendo cuando se sustituye su pod.
