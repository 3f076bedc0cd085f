apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: cronjob-suspended}
spec:
  level: 1
  symptom: report-missing
  touches: [report]
  break: |
    kubectl patch cronjob report -p '{"spec":{"suspend":true}}'
  detect: test "$(field cronjob/report '{.spec.suspend}')" = true
  claims:
    - says: Read every column of `kubectl get cronjobs`
      run: shows '^report .* True ' kubectl get cronjobs
    - says: A Job that you create with `--from=cronjob/report` still runs
      run: shows 'report sent' report_log
  solution: |
    kubectl patch cronjob report -p '{"spec":{"suspend":false}}'
  shortcuts:
    - {name: run-it-once, fails: symptoms, run: kubectl create job report-manual --from=cronjob/report}
  source: {title: "Kubernetes documentation: CronJob, Schedule suspension", url: "https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/#schedule-suspension"}
  en:
    title: A CronJob is suspended
    hints:
      - Did a Job fail, or was none created?
      - Read every column of `kubectl get cronjobs`.
    explanation: |
      The CronJob had `suspend: true`, so its controller created no Jobs. Nothing fails in that state, and so nothing alerts. A Job that you create with `--from=cronjob/report` still runs, but only once.
  es:
    title: Un CronJob está suspendido
    hints:
      - ¿Falló algún Job, o no se creó ninguno?
      - Lee todas las columnas de `kubectl get cronjobs`.
    explanation: |
      El CronJob tenía `suspend: true`, así que su controlador no creaba Jobs. En ese estado nada falla, y por eso nada avisa. Un Job creado con `--from=cronjob/report` sí se ejecuta, pero solo una vez.
