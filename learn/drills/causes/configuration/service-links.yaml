apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: service-links}
spec:
  level: 3
  symptom: site-down
  touches: [web]
  break: |
    kubectl expose deployment $web --name=shop --port=80 --target-port=http
    # The kubelet has to know the Service before it starts the pod.
    sleep 1
    replace_pods $web
  detect: |
    kubectl get service shop && [ "$(pod_field deployment/$web enableServiceLinks)" != false ] &&
      ! pod_field deployment/$web 'containers[0].env[*].name' | grep -q SHOP_PORT
  claims:
    - says: The log names a variable that the Deployment doesn't set
      run: |
        app_logs $web "SHOP_PORT is not a port number: tcp://$(cluster_ip shop):80"
  solution: |
    kubectl patch deployment $web -p '{"spec":{"template":{"spec":{"enableServiceLinks":false}}}}'
  shortcuts:
    - {name: restart, fails: symptoms, run: kubectl rollout restart deployment/$web}
  source: {title: "Kubernetes documentation: Service, Environment variables", url: "https://kubernetes.io/docs/concepts/services-networking/service/#environment-variables"}
  en:
    title: A variable that Kubernetes sets for a Service collides with one of the application
    hints:
      - The log names a variable that the Deployment doesn't set. What has the address in its value?
      - The kubelet adds variables for each Service in the namespace. See `kubectl explain pod.spec.enableServiceLinks`.
    explanation: |
      Someone added a Service called `shop`. For each Service in its namespace, a new container gets variables such as `SHOP_PORT=tcp://ADDRESS:80`, and the application reads its port from that very name. The other components set it explicitly, which takes precedence. Such a failure only appears at the next restart. `enableServiceLinks: false` turns these variables off.
  es:
    title: Una variable que Kubernetes define para un Service choca con una de la aplicación
    hints:
      - El log nombra una variable que el Deployment no define. ¿Qué objeto tiene la dirección que aparece en su valor?
      - El kubelet añade variables por cada Service del namespace. Consulta `kubectl explain pod.spec.enableServiceLinks`.
    explanation: |
      Alguien añadió un Service llamado `shop`. Por cada Service de su namespace, un contenedor nuevo recibe variables como `SHOP_PORT=tcp://DIRECCIÓN:80`, y la aplicación lee su puerto justo de ese nombre. Los demás componentes la definen explícitamente, lo que tiene prioridad. Un fallo así solo aparece en el siguiente reinicio. `enableServiceLinks: false` desactiva estas variables.
