apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: cronjob-blocked}
spec:
  level: 3
  symptom: report-missing
  touches: [report, pod-creation]
  values:
    oldJob: [report-29412197, report-29507237, report-29638277]
  break: |
    kubectl create job $oldJob --from=cronjob/report --dry-run=client -o yaml | sed 's/shop:v1/shop:v0.9/; /instantiate/d' | kubectl create -f -
    kubectl patch cronjob report --subresource=status --type=merge -p '{"status":{"active":[{"apiVersion":"batch/v1","kind":"Job",
      "namespace":"'$namespace'","name":"'$oldJob'","uid":"'$(field job/$oldJob '{.metadata.uid}')'"}]}}'
  detect: kubectl get job $oldJob
  claims:
    - says: the ACTIVE column
      run: shows '^report .* False +1 ' kubectl get cronjobs
    - says: A pod that can't pull its image stays Pending
      run: shows 'ErrImagePull|ImagePullBackOff' kubectl get pods -l job-name=$oldJob --field-selector status.phase=Pending
  solution: kubectl delete job $oldJob
  shortcuts:
    - {name: run-it-once, fails: symptoms, run: kubectl create job report-manual --from=cronjob/report}
  source: {title: "Kubernetes documentation: CronJob, Concurrency policy", url: "https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/#concurrency-policy"}
  en:
    title: An old Job that never ends keeps a CronJob from starting new ones
    hints:
      - Compare the image of the report's pod with the one in the CronJob. Does the CronJob need a change?
      - Look at the ACTIVE column of `kubectl get cronjobs`, and at the concurrency policy.
    explanation: |
      The Job `{{oldJob}}` was created when the CronJob had a wrong image. The template has been corrected since, but that doesn't change existing Jobs. A pod that can't pull its image stays Pending and never counts as failed, so the Job stayed active, and `concurrencyPolicy: Forbid` skips every run while one is. `activeDeadlineSeconds` in the Job template prevents this.
  es:
    title: Un Job antiguo que nunca termina impide que un CronJob inicie otros
    hints:
      - Compara la imagen del pod del informe con la del CronJob. ¿Necesita algún cambio el CronJob?
      - Mira la columna ACTIVE de `kubectl get cronjobs` y la política de concurrencia.
    explanation: |
      El Job `{{oldJob}}` se creó cuando el CronJob tenía una imagen equivocada. La plantilla ya se corrigió, pero eso no cambia los Jobs existentes. Un pod que no puede descargar su imagen sigue en Pending y nunca cuenta como fallido, así que el Job seguía activo, y `concurrencyPolicy: Forbid` omite todas las ejecuciones mientras haya uno. `activeDeadlineSeconds` en la plantilla del Job lo evita.
