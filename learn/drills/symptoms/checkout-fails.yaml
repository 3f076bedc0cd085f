apiVersion: flotilla.dev/v1alpha1
kind: Symptom
metadata: {name: checkout-fails}
spec:
  check: {run: page | grep -q "Checkout is open", en: "Checkout works", es: "Se puede comprar"}
  tickets:
    - {en: "Checkout returns 503 since this morning.", es: "El proceso de compra devuelve 503 desde esta mañana."}
    - {en: "Customers write that they only get \"Checkout is unavailable\". We have had no orders for an hour.", es: "Los clientes escriben que solo ven \"Checkout is unavailable\". Llevamos una hora sin pedidos."}
    - {en: "Alert: `{{web}}` answers requests with 503 Service Unavailable.", es: "Alerta: `{{web}}` responde a las peticiones con 503 Service Unavailable."}
