apiVersion: flotilla.dev/v1alpha1
kind: Task
metadata: {name: deployment-with-settings}
spec:
  domain: workloads
  level: 1
  values:
    name: [mailer, pricing, notifier]
    replicas: [2, 3]
    region: [eu-west, us-east, ap-south]
  check:
    run: |
      rolled_out deployment/$name $replicas
      pod=$(pods_of deployment/$name | head -n 1)
      [ "$(field deployment/$name '{.spec.replicas}') $(variable_in $pod REGION)" = "$replicas $region" ]
    en: "{{name}} has {{replicas}} pods with the right REGION"
    es: "{{name}} tiene {{replicas}} pods con el REGION correcto"
  solution: |
    kubectl create configmap $name --from-literal=REGION=$region
    kubectl create -f - <<EOF
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: $name}
    spec:
      replicas: $replicas
      selector: {matchLabels: {app: $name}}
      template:
        metadata: {labels: {app: $name}}
        spec:
          containers:
          - {name: main, image: "lab/shop:v1", command: [sleep, "864000"], envFrom: [{configMapRef: {name: $name}}]}
    EOF
  restart: recreate_pods_of deployment/$name
  safeguards:
    - run: |
        runs_sleeper deployment/$name
      en: "It has the image and the command of the task"
      es: "Tiene la imagen y el comando de la tarea"
    - run: shows $region field configmap/$name {.data} && lacks $region field deployment/$name {.spec.template}
      en: The value is in the ConfigMap, and not in the Deployment
      es: El valor está en el ConfigMap, y no en el Deployment
  shortcuts:
    - name: literal-value
      fails: safeguards
      run: |
        create_workload Deployment $name $replicas "exec sleep 864000"
        kubectl set env deployment/$name REGION=$region
    - name: other-command
      fails: safeguards
      run: |
        kubectl create configmap $name --from-literal=REGION=$region
        kubectl create -f - <<EOF
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: $name}
        spec:
          selector: {matchLabels: {app: $name}}
          replicas: $replicas
          template:
            metadata: {labels: {app: $name}}
            spec:
              terminationGracePeriodSeconds: 1
              containers: [{name: main, image: "lab/shop:v1", command: [sleep, "3600"], envFrom: [{configMapRef: {name: $name}}]}]
        EOF
  source:
    title: "Kubernetes documentation: Configure a Pod to Use a ConfigMap"
    url: https://kubernetes.io/docs/tasks/configure-pod-container/configure-pod-configmap/
  en:
    title: A Deployment that is configured by a ConfigMap
    task: |
      Create the Deployment `{{name}}` with {{replicas}} replicas of `lab/shop:v1` that run `sleep 864000`. Their environment variable `REGION` must be `{{region}}`, and come from a ConfigMap that is also called `{{name}}`.
    hints:
      - "`kubectl create deployment NAME --image=IMAGE -- COMMAND` is a start."
      - See `kubectl explain pod.spec.containers.envFrom`, or `kubectl set env --from`.
    explanation: |
      With its settings in a ConfigMap, the same Deployment works in every environment. Variables are read when a container starts, so a change to the ConfigMap needs `kubectl rollout restart`.
  es:
    title: Un Deployment configurado con un ConfigMap
    task: |
      Crea el Deployment `{{name}}` con {{replicas}} réplicas de `lab/shop:v1` que ejecuten `sleep 864000`. Su variable de entorno `REGION` debe valer `{{region}}`, y venir de un ConfigMap que también se llame `{{name}}`.
    hints:
      - "`kubectl create deployment NOMBRE --image=IMAGEN -- COMANDO` es un comienzo."
      - Mira `kubectl explain pod.spec.containers.envFrom`, o `kubectl set env --from`.
    explanation: |
      Con sus ajustes en un ConfigMap, el mismo Deployment sirve en todos los entornos. Las variables se leen al arrancar un contenedor, así que un cambio en el ConfigMap necesita `kubectl rollout restart`.
