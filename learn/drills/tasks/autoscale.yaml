apiVersion: flotilla.dev/v1alpha1
kind: Task
metadata: {name: autoscale}
spec:
  domain: workloads
  level: 2
  values:
    name: [renderer, converter, resizer]
    most: [4, 5, 6]
    percent: [50, 60, 75]
  setUp: create_sleeper $name
  check:
    run: |
      settings='{.spec.scaleTargetRef.name} {.spec.minReplicas} {.spec.maxReplicas} {.spec.metrics[0].*.name} {.spec.metrics[0].*.target.averageUtilization}'
      [ "$(field hpa/$name "$settings")" = "$name 2 $most cpu $percent" ] && rolled_out deployment/$name 2
    en: An autoscaler keeps {{name}} between 2 and {{most}} replicas, at {{percent}}% CPU
    es: Un autoescalador mantiene {{name}} entre 2 y {{most}} réplicas, al {{percent}} % de CPU
  checks:
    - run: |
        [ "$(field hpa/$name '{.spec.behavior.scaleDown.stabilizationWindowSeconds}')" = 30 ]
        [ "$(field hpa/$name '{.spec.behavior.scaleDown.selectPolicy}')" != Disabled ]
      en: It scales down after 30 seconds
      es: Reduce las réplicas tras 30 segundos
  solution: |
    kubectl create -f - <<EOF
    apiVersion: autoscaling/v2
    kind: HorizontalPodAutoscaler
    metadata: {name: $name}
    spec:
      scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: $name}
      minReplicas: 2
      maxReplicas: $most
      metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: $percent}}}]
      behavior: {scaleDown: {stabilizationWindowSeconds: 30}}
    EOF
  otherSolutions:
    - name: container-resource
      run: |
        kubectl create -f - <<EOF
        apiVersion: autoscaling/v2
        kind: HorizontalPodAutoscaler
        metadata: {name: $name}
        spec:
          scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: $name}
          minReplicas: 2
          maxReplicas: $most
          metrics: [{type: ContainerResource, containerResource: {name: cpu, container: main, target: {type: Utilization, averageUtilization: $percent}}}]
          behavior: {scaleDown: {stabilizationWindowSeconds: 30}}
        EOF
  shortcuts:
    - name: scale-by-hand
      fails: symptoms
      run: kubectl scale deployment $name --replicas=2
    - name: scale-down-disabled
      fails: symptoms
      run: |
        kubectl create -f - <<EOF
        apiVersion: autoscaling/v2
        kind: HorizontalPodAutoscaler
        metadata: {name: $name}
        spec:
          scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: $name}
          minReplicas: 2
          maxReplicas: $most
          metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: $percent}}}]
          behavior: {scaleDown: {stabilizationWindowSeconds: 30, selectPolicy: Disabled}}
        EOF
  source:
    title: "Kubernetes documentation: Horizontal Pod Autoscaling"
    url: https://kubernetes.io/docs/tasks/run-application/horizontal-pod-autoscale/
  en:
    title: A HorizontalPodAutoscaler
    task: |
      Create the HorizontalPodAutoscaler `{{name}}` for the Deployment of that name: 2 to {{most}} replicas, at an average CPU utilization of {{percent}}%. When the load falls, it must wait 30 seconds instead of five minutes before it scales down.
    hints:
      - "`kubectl autoscale --dry-run=client -o yaml` prints most of it."
      - See `kubectl explain hpa.spec.behavior.scaleDown`.
    explanation: |
      Utilization is usage divided by the pods' requests, so they need a CPU request; here, the namespace's LimitRange adds one. The autoscaler scales down to the highest recommendation within its stabilization window, which keeps it from flapping.
  es:
    title: Un HorizontalPodAutoscaler
    task: |
      Crea el HorizontalPodAutoscaler `{{name}}` para el Deployment del mismo nombre: de 2 a {{most}} réplicas, con un uso medio de CPU del {{percent}} %. Cuando baje la carga, debe esperar 30 segundos en vez de cinco minutos antes de reducir las réplicas.
    hints:
      - "`kubectl autoscale --dry-run=client -o yaml` imprime casi todo."
      - Mira `kubectl explain hpa.spec.behavior.scaleDown`.
    explanation: |
      La utilización es el uso dividido por las solicitudes de los pods, así que necesitan una solicitud de CPU; aquí la añade el LimitRange del namespace. El autoescalador baja hasta la recomendación más alta de su ventana de estabilización, lo que evita oscilaciones.
