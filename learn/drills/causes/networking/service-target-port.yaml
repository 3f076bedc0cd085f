apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: service-target-port}
spec:
  level: 1
  symptom: site-down
  touches: [service/web]
  values:
    wrongTargetPort: [80, 8000, 8888]
  break: |
    kubectl patch service $web -p '{"spec":{"ports":[{"port":80,"targetPort":'$wrongTargetPort'}]}}'
  detect: test "$(field service/$web '{.spec.ports[0].targetPort}')" = $wrongTargetPort
  claims:
    - says: Compare the port in `kubectl get endpointslices` with the one in the logs
      run: shows "^$web-.* $wrongTargetPort " kubectl get endpointslices && app_logs $web 'listening on :8080'
    - says: The pod is ready
      run: pods_are_ready -l app=$web
  solution: |
    kubectl patch service $web -p '{"spec":{"ports":[{"port":80,"targetPort":"http"}]}}'
  shortcuts:
    - {name: restart, fails: symptoms, run: kubectl rollout restart deployment/$web}
    - name: also-open-all-ports
      fails: safeguards
      run: |
        kubectl patch networkpolicy $web --type=json -p '[{"op":"replace","path":"/spec/ingress","value":[{}]}]'
        kubectl patch service $web -p '{"spec":{"ports":[{"port":80,"targetPort":8080}]}}'
  source: {title: "CKA curriculum: Use ClusterIP, NodePort, LoadBalancer service types and endpoints", url: "https://github.com/cncf/curriculum"}
  en:
    title: A Service forwards to a port number on which nothing listens
    hints:
      - The pod is ready. Follow a request from the Service to the container.
      - Compare the port in `kubectl get endpointslices` with the one in the logs of `{{web}}`.
    explanation: |
      The Service `{{web}}` had `targetPort: {{wrongTargetPort}}`, but the container listens on 8080. Kubernetes doesn't check a numeric `targetPort` against the pod, and the readiness probe has a port of its own, so the Service had a ready endpoint that refused every connection. A named `targetPort` follows the container's port when that changes.
  es:
    title: Un Service reenvía a un número de puerto en el que nada escucha
    hints:
      - El pod está listo. Sigue una petición desde el Service hasta el contenedor.
      - Compara el puerto de `kubectl get endpointslices` con el de los logs de `{{web}}`.
    explanation: |
      El Service `{{web}}` tenía `targetPort: {{wrongTargetPort}}`, pero el contenedor escucha en el 8080. Kubernetes no comprueba un `targetPort` numérico contra el pod, y la sonda de readiness tiene su propio puerto, así que el Service tenía un endpoint listo que rechazaba todas las conexiones. Un `targetPort` con nombre sigue al puerto del contenedor cuando este cambia.
