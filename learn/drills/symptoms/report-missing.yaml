apiVersion: flotilla.dev/v1alpha1
kind: Symptom
metadata: {name: report-missing}
spec:
  check: {run: report_runs, en: "Tonight's report will be sent", es: "El informe de esta noche se enviará"}
  tickets:
    - {en: "Accounting didn't get the nightly sales report. Make sure that the CronJob `report` sends it tonight, and every night.", es: "Contabilidad no recibió el informe nocturno de ventas. Asegúrate de que el CronJob `report` lo envíe esta noche, y todas las noches."}
