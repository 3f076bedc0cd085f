apiVersion: flotilla.dev/v1alpha1
kind: Symptom
metadata: {name: checkout-flaky}
spec:
  # If a third of the requests fail at random, 30 in a row succeed once in 190,000 attempts.
  check:
    run: for request in $(seq 30); do page || exit 1; done
    en: Checkout works 30 times in a row
    es: Se puede comprar 30 veces seguidas
  tickets:
    - {en: "Since yesterday, some customers get a 503 at checkout. They said that reloading the page helped.", es: "Desde ayer, algunos clientes reciben un 503 al comprar. Dijeron que recargar la página ayudaba."}
