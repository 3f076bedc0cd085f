apiVersion: flotilla.dev/v1alpha1
kind: Task
metadata: {name: logging-sidecar}
spec:
  domain: workloads
  level: 3
  needs: {realNodes: true}
  values:
    name: [legacy, importer, scheduler]
  setUp: create_workload Deployment $name 1 "mkdir -p /var/log; while sleep 5; do date >> /var/log/$name.log; done"
  check:
    run: |
      rolled_out deployment/$name 1
      line=check-$(date +%s)
      kubectl exec deployment/$name -c main -- sh -c "echo $line >> /var/log/$name.log"
      sleep 2
      shows $line kubectl logs deployment/$name -c logs
    en: New lines of the file appear in the log of the container logs
    es: Las líneas nuevas del archivo aparecen en el log del contenedor logs
  solution: |
    kubectl patch deployment $name -p '{"spec":{"template":{"spec":{"volumes":[{"name":"logs","emptyDir":{}}],
      "containers":[{"name":"main","volumeMounts":[{"name":"logs","mountPath":"/var/log"}]}],
      "initContainers":[{"name":"logs","image":"lab/shop:v1","restartPolicy":"Always","volumeMounts":[{"name":"logs","mountPath":"/var/log"}],
        "command":["sh","-c","touch /var/log/'$name'.log; tail -f /var/log/'$name'.log"]}]}}}}'
  restart: recreate_pods $name
  safeguards:
    - run: shows "do date >> /var/log/$name.log; done" pod_field deployment/$name 'containers[?(@.name=="main")].command[2]'
      en: The command of main is unchanged
      es: El comando de main no ha cambiado
  shortcuts:
    - name: separate-directories
      fails: symptoms
      run: |
        kubectl patch deployment $name -p '{"spec":{"template":{"spec":{"volumes":[{"name":"logs","emptyDir":{}}],
          "initContainers":[{"name":"logs","image":"lab/shop:v1","restartPolicy":"Always","volumeMounts":[{"name":"logs","mountPath":"/var/log"}],
            "command":["sh","-c","touch /var/log/'$name'.log; tail -f /var/log/'$name'.log"]}]}}}}'
  source:
    title: "Kubernetes documentation: Logging Architecture"
    url: https://kubernetes.io/docs/concepts/cluster-administration/logging/
  en:
    title: A sidecar that streams a log file
    task: |
      The Deployment `{{name}}` writes its log to `/var/log/{{name}}.log`, where `kubectl logs` can't see it. Add a container called `logs`, with the image `lab/shop:v1`, whose output follows that file. Don't change the command of `main`.
    hints:
      - Each container has its own files, unless both mount a volume.
      - Mount an `emptyDir` at `/var/log` in both, and run `tail -f` on the file. It may not exist yet.
    explanation: |
      The containers of a pod share its network and whichever volumes both mount. As an init container with `restartPolicy: Always`, the sidecar starts before the application and stops after it.
  es:
    title: Un sidecar que emite un archivo de log
    task: |
      El Deployment `{{name}}` escribe su log en `/var/log/{{name}}.log`, donde `kubectl logs` no lo ve. Añade un contenedor llamado `logs`, con la imagen `lab/shop:v1`, cuya salida siga ese archivo. No cambies el comando de `main`.
    hints:
      - Cada contenedor tiene sus propios archivos, salvo que ambos monten un volumen.
      - Monta un `emptyDir` en `/var/log` en los dos, y ejecuta `tail -f` sobre el archivo. Puede que aún no exista.
    explanation: |
      Los contenedores de un pod comparten su red y los volúmenes que monten ambos. Como contenedor init con `restartPolicy: Always`, el sidecar arranca antes que la aplicación y se detiene después.
