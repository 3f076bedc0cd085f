apiVersion: flotilla.dev/v1alpha1
kind: Task
metadata: {name: weekly-cronjob}
spec:
  domain: workloads
  level: 1
  values:
    name: [cleanup, newsletter, restock]
    hour: [2, 4, 5]
    minute: [15, 30, 45]
  check:
    run: field cronjob/$name '{.spec.schedule} {.spec.suspend} {.spec.concurrencyPolicy}' | grep -qiE "^$minute 0?$hour [*?] \* (1|mon) false Forbid\$"
    en: "{{name}} is due on Mondays at {{hour}}:{{minute}}, and never runs twice at once"
    es: "{{name}} toca los lunes a las {{hour}}:{{minute}}, y nunca se ejecuta dos veces a la vez"
  checks:
    - run: |
        kubectl delete job $name-check --ignore-not-found
        kubectl create job $name-check --from=cronjob/$name --dry-run=client -o yaml | sed '/^  ownerReferences:/,/^    uid:/d' | kubectl create -f -
        kubectl wait job/$name-check --for=condition=Complete --timeout=10s
        shows '^done$' kubectl logs job/$name-check
        kubectl delete job $name-check
      en: A Job from its template prints done
      es: Un Job de su plantilla imprime done
  solution: |
    kubectl create cronjob $name --image=lab/shop:v1 --schedule="$minute $hour * * 1" -- echo done
    kubectl patch cronjob $name -p '{"spec":{"concurrencyPolicy":"Forbid"}}'
  shortcuts:
    - name: allow-overlap
      fails: symptoms
      run: kubectl create cronjob $name --image=lab/shop:v1 --schedule="$minute $hour * * 1" -- echo done
  source:
    title: "Kubernetes documentation: CronJob"
    url: https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/
  en:
    title: A weekly CronJob
    task: |
      Create the CronJob `{{name}}`. Every Monday at {{hour}}:{{minute}}, it runs `echo done` in the image `lab/shop:v1`. If the previous run hasn't finished by then, the new one is skipped.
    hints:
      - "A schedule has five fields: minute, hour, day of the month, month, and day of the week."
      - See `kubectl explain cronjob.spec.concurrencyPolicy`.
    explanation: |
      A CronJob creates a Job at each scheduled time, in the controller manager's time zone unless you set `timeZone`. `kubectl create job --from=cronjob/{{name}}` tests it without waiting for Monday.
  es:
    title: Un CronJob semanal
    task: |
      Crea el CronJob `{{name}}`. Cada lunes a las {{hour}}:{{minute}}, ejecuta `echo done` en la imagen `lab/shop:v1`. Si para entonces no ha terminado la ejecución anterior, la nueva se omite.
    hints:
      - "Un horario tiene cinco campos: minuto, hora, día del mes, mes y día de la semana."
      - Mira `kubectl explain cronjob.spec.concurrencyPolicy`.
    explanation: |
      Un CronJob crea un Job a cada hora programada, en la zona horaria del controller manager salvo que pongas `timeZone`. `kubectl create job --from=cronjob/{{name}}` lo prueba sin esperar al lunes.
