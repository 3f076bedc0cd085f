apiVersion: flotilla.dev/v1alpha1
kind: Symptom
metadata: {name: orders-missing}
spec:
  check: {run: has_order, en: "The page lists order {{order}}", es: "La página muestra el pedido {{order}}"}
  tickets:
    - {en: "Support saw \"Orders: none\" on the shop's page. Yesterday it listed order {{order}}. There is no backup.", es: "Soporte vio \"Orders: none\" en la página de la tienda. Ayer mostraba el pedido {{order}}. No hay copia de seguridad."}
