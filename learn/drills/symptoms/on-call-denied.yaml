apiVersion: flotilla.dev/v1alpha1
kind: Symptom
metadata: {name: on-call-denied}
spec:
  check:
    run: for user in dana sam; do kubectl logs $db-0 --tail=1 --as=$user --as-group=$team-on-call || exit 1; done
    en: Everyone on call can read the logs
    es: Todas las personas de guardia pueden leer los logs
  tickets:
    - en: "Dana was paged last night and couldn't read the shop's logs. She logs in as the user `dana`, and like everyone on call she is in the group `{{team}}-on-call`."
      es: "Anoche avisaron a Dana y no pudo leer los logs de la tienda. Entra como la usuaria `dana` y, como todas las personas de guardia, está en el grupo `{{team}}-on-call`."
