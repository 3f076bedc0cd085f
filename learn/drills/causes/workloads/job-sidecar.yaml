apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: job-sidecar}
spec:
  level: 2
  symptom: report-missing
  touches: [report]
  break: |
    kubectl patch cronjob report --type=json -p '[{"op":"add","path":"/spec/jobTemplate/spec/template/spec/containers/-",
      "value":{"name":"log-shipper","image":"lab/shop:v1","command":["sh","-c","echo shipping logs; sleep 864000"]}}]'
  detect: field cronjob/report '{.spec.jobTemplate.spec.template.spec.containers[*].name}' | grep -q log-shipper
  claims:
    - says: One of the pod's containers never exits
      run: shows 'report sent' report_log && shows ' 1/2 +NotReady' kubectl get pods -l job-name=test
  solution: |
    kubectl patch cronjob report --type=json -p '[
      {"op":"add","path":"/spec/jobTemplate/spec/template/spec/initContainers","value":[]},
      {"op":"move","from":"/spec/jobTemplate/spec/template/spec/containers/1","path":"/spec/jobTemplate/spec/template/spec/initContainers/0"},
      {"op":"add","path":"/spec/jobTemplate/spec/template/spec/initContainers/0/restartPolicy","value":"Always"}]'
  shortcuts:
    - name: allow-concurrent-jobs
      fails: symptoms
      run: |
        kubectl patch cronjob report -p '{"spec":{"concurrencyPolicy":"Allow"}}'
  source: {title: "Exponea: Sailing with the Istio through the shallow water", url: "https://medium.com/@jakubkulich/sailing-with-the-istio-through-the-shallow-water-8ae81668381e"}
  en:
    title: A helper container keeps a Job's pod from completing
    hints:
      - Run the report now, with `kubectl create job test --from=cronjob/report`. Does the Job complete?
      - One of the pod's containers never exits. How do you tell Kubernetes that it is a sidecar?
    explanation: |
      `log-shipper` was an ordinary container that runs forever. A pod only succeeds when all its containers have exited, so the Job never completed, and `concurrencyPolicy: Forbid` would skip all later runs. An init container with `restartPolicy: Always` is a sidecar: the kubelet stops it when the main containers are done.
  es:
    title: Un contenedor auxiliar impide que el pod de un Job termine
    hints:
      - Ejecuta el informe ahora, con `kubectl create job test --from=cronjob/report`. ¿Se completa el Job?
      - Uno de los contenedores del pod nunca termina. ¿Cómo le dices a Kubernetes que es un sidecar?
    explanation: |
      `log-shipper` era un contenedor normal que se ejecuta para siempre. Un pod solo termina bien cuando han salido todos sus contenedores, así que el Job nunca se completaba, y `concurrencyPolicy: Forbid` omitiría todas las ejecuciones siguientes. Un contenedor de inicialización con `restartPolicy: Always` es un sidecar: el kubelet lo detiene cuando acaban los contenedores principales.
