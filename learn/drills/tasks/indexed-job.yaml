apiVersion: flotilla.dev/v1alpha1
kind: Task
metadata: {name: indexed-job}
spec:
  domain: workloads
  level: 2
  values:
    name: [resize, export, recount]
    parts: [3, 4, 5]
  check:
    run: |
      [ "$(field job/$name '{.status.succeeded} {.spec.parallelism}')" = "$parts 2" ]
      for part in $(seq 0 $((parts - 1))); do
        [ "$(kubectl logs -l job-name=$name,batch.kubernetes.io/job-completion-index=$part | grep '^part ' | sort -u)" = "part $part" ] || exit 1
      done
    en: All {{parts}} parts are done, two at a time
    es: Las {{parts}} partes están hechas, de dos en dos
  solution: |
    kubectl create -f - <<EOF
    apiVersion: batch/v1
    kind: Job
    metadata: {name: $name}
    spec:
      completions: $parts
      parallelism: 2
      completionMode: Indexed
      template:
        spec:
          restartPolicy: Never
          containers:
          - {name: main, image: "lab/shop:v1", command: [sh, -c, 'echo part \$JOB_COMPLETION_INDEX']}
    EOF
  safeguards:
    - run: |
        [ -z "$(field job/$name '{.spec.ttlSecondsAfterFinished}')" ]
      en: "The Job will be kept"
      es: "El Job se conservará"
  shortcuts:
    - name: without-indexes
      fails: symptoms
      run: |
        kubectl create -f - <<EOF
        apiVersion: batch/v1
        kind: Job
        metadata: {name: $name}
        spec:
          completions: $parts
          parallelism: 2
          template:
            spec:
              restartPolicy: Never
              containers:
              - {name: main, image: "lab/shop:v1", command: [sh, -c, 'echo part \$JOB_COMPLETION_INDEX']}
        EOF
    - name: deleted-later
      fails: safeguards
      run: |
        kubectl create -f - <<EOF
        apiVersion: batch/v1
        kind: Job
        metadata: {name: $name}
        spec:
          completions: $parts
          parallelism: 2
          completionMode: Indexed
          ttlSecondsAfterFinished: 600
          template:
            spec:
              restartPolicy: Never
              containers:
              - name: part
                image: lab/shop:v1
                command: [sh, -c, 'echo part \$JOB_COMPLETION_INDEX']
        EOF
    - name: prints-all-numbers
      fails: symptoms
      run: |
        kubectl create -f - <<EOF
        apiVersion: batch/v1
        kind: Job
        metadata: {name: $name}
        spec:
          completions: $parts
          parallelism: 2
          completionMode: Indexed
          template:
            spec:
              restartPolicy: Never
              containers:
              - name: part
                image: lab/shop:v1
                command: [sh, -c, 'for i in \$(seq 0 $((parts - 1))); do echo part \$i; done']
        EOF
  source:
    title: "Kubernetes documentation: Indexed Job for Parallel Processing with Static Work Assignment"
    url: https://kubernetes.io/docs/tasks/job/indexed-parallel-processing-static/
  en:
    title: A Job that splits its work
    task: |
      Run the Job `{{name}}`, with the image `lab/shop:v1`. It has {{parts}} parts, numbered from 0, and works on two at a time. Each pod prints `part N` with its own number, and exits. Keep the Job.
    hints:
      - See `completions`, `parallelism` and `completionMode` in `kubectl explain job.spec`.
      - In an Indexed Job, each pod has the variable `JOB_COMPLETION_INDEX`. Use `sh -c` to expand it.
    explanation: |
      An Indexed Job is complete when one pod has succeeded for each index. A failed pod is replaced by one with the same index, so its work must be safe to repeat.
  es:
    title: Un Job que reparte su trabajo
    task: |
      Ejecuta el Job `{{name}}`, con la imagen `lab/shop:v1`. Tiene {{parts}} partes, numeradas desde 0, y trabaja en dos a la vez. Cada pod imprime `part N` con su propio número, y termina. Conserva el Job.
    hints:
      - Mira `completions`, `parallelism` y `completionMode` en `kubectl explain job.spec`.
      - En un Job Indexed, cada pod tiene la variable `JOB_COMPLETION_INDEX`. Usa `sh -c` para expandirla.
    explanation: |
      Un Job Indexed se completa cuando ha terminado bien un pod por cada índice. Un pod fallido se sustituye por otro con el mismo índice, así que su trabajo debe poder repetirse.
