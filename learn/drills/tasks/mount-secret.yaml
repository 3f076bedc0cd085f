apiVersion: flotilla.dev/v1alpha1
kind: Task
metadata: {name: mount-secret}
spec:
  domain: workloads
  level: 1
  values:
    name: [billing, shipping, invoices]
    apiKey: [r4t8w2, n7c3k9, b5x1m6]
  setUp: create_sleeper $name
  check:
    run: rolled_out deployment/$name 1 && [ "$(kubectl exec deployment/$name -- cat /etc/$name/api-key)" = $apiKey ]
    en: The pod has the key in its file
    es: El pod tiene la clave en su archivo
  solution: |
    kubectl create secret generic $name --from-literal=api-key=$apiKey
    kubectl patch deployment $name -p '{"spec":{"template":{"spec":{"volumes":[{"name":"key","secret":{"secretName":"'$name'"}}],
      "containers":[{"name":"main","volumeMounts":[{"name":"key","mountPath":"/etc/'$name'"}]}]}}}}'
  restart: recreate_pods $name
  safeguards:
    - run: kubectl get secret $name && lacks $apiKey kubectl get deployments,configmaps -o yaml
      en: Only the Secret has the key
      es: Solo el Secret tiene la clave
  shortcuts:
    - name: write-the-file
      fails: restart
      run: kubectl exec deployment/$name -- sh -c "mkdir -p /etc/$name; echo $apiKey > /etc/$name/api-key"
  source:
    title: "Kubernetes documentation: Distribute Credentials Securely Using Secrets"
    url: https://kubernetes.io/docs/tasks/inject-data-application/distribute-credentials-secure/
  en:
    title: A Secret as a file
    task: |
      The Deployment `{{name}}` needs the file `/etc/{{name}}/api-key`, which must contain `{{apiKey}}`. Provide that file from a Secret called `{{name}}`.
    hints:
      - In a volume, each key of a Secret is a file.
      - You need an entry in the pod's `volumes`, and one in the container's `volumeMounts`.
    explanation: |
      The kubelet keeps a Secret's files in memory, and updates them when the Secret changes, unless they are mounted with `subPath`. Unlike environment variables, files aren't inherited by child processes, or printed in crash reports.
  es:
    title: Un Secret como archivo
    task: |
      El Deployment `{{name}}` necesita el archivo `/etc/{{name}}/api-key`, que debe contener `{{apiKey}}`. Proporciona ese archivo desde un Secret llamado `{{name}}`.
    hints:
      - En un volumen, cada clave de un Secret es un archivo.
      - Necesitas una entrada en los `volumes` del pod, y otra en los `volumeMounts` del contenedor.
    explanation: |
      El kubelet guarda en memoria los archivos de un Secret, y los actualiza cuando el Secret cambia, salvo que estén montados con `subPath`. A diferencia de las variables de entorno, los procesos hijos no heredan los archivos, ni aparecen en los informes de fallos.
