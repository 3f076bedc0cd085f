apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: service-stray-pod}
spec:
  level: 2
  symptom: checkout-flaky
  touches: [service/api, api, pod-creation, budget]
  values:
    strayPod: [debug, shell, tmp-test]
  break: |
    kubectl create -f - <<EOF
    apiVersion: v1
    kind: Pod
    metadata: {name: $strayPod, labels: {app: $api}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
      - name: api
        image: lab/shop:v1
        command: [httpd, -f, -p, "$apiPort", -h, /tmp]
        ports: [{name: http, containerPort: $apiPort}]
    EOF
  detect: kubectl get pods -l app=$api -o name | grep -q "^pod/$strayPod$"
  claims:
    - says: it counted as ready
      run: shows $strayPod kubectl get endpointslices -l kubernetes.io/service-name=$api -o 'jsonpath={.items[*].endpoints[?(@.conditions.ready==true)].targetRef.name}'
  solution: kubectl delete pod $strayPod
  shortcuts:
    - {name: restart, fails: symptoms, run: kubectl rollout restart deployment/$api}
  source: {title: "CKA curriculum: Use ClusterIP, NodePort, LoadBalancer service types and endpoints", url: "https://github.com/cncf/curriculum"}
  en:
    title: A Service also selects a pod that doesn't belong to the application
    hints:
      - Load the page several times. How many of the requests fail, and how many endpoints does `{{api}}` have?
      - Run `kubectl get pods -l app={{api}}`.
    explanation: |
      Someone left the pod `{{strayPod}}` behind, with the label `app={{api}}`. A Service selects by labels alone, whoever owns the pod. This one had no readiness probe, so it counted as ready and got a third of the connections, but only served an empty directory. Delete such a pod, or remove its label.
  es:
    title: Un Service selecciona también un pod que no pertenece a la aplicación
    hints:
      - Carga la página varias veces. ¿Cuántas peticiones fallan, y cuántos endpoints tiene `{{api}}`?
      - Ejecuta `kubectl get pods -l app={{api}}`.
    explanation: |
      Alguien dejó olvidado el pod `{{strayPod}}`, con la etiqueta `app={{api}}`. Un Service selecciona solo por etiquetas, sea quien sea el dueño del pod. Este no tenía sonda de readiness, así que contaba como listo y recibía un tercio de las conexiones, pero solo servía un directorio vacío. Elimina un pod así, o quítale la etiqueta.
