# Custom resources that use what schemas offer: defaults, formats, unions, lists with keys, unknown fields and CEL rules.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: voyages.apidiff.example.com}
spec:
  group: apidiff.example.com
  scope: Namespaced
  names: {plural: voyages, singular: voyage, kind: Voyage, listKind: VoyageList}
  versions:
    - name: v1
      served: true
      storage: true
      subresources:
        status: {}
        scale: {specReplicasPath: .spec.ships, statusReplicasPath: .status.ships, labelSelectorPath: .status.selector}
      additionalPrinterColumns:
        - {name: Port, type: string, jsonPath: .spec.port, description: Where the voyage starts}
        - {name: Ships, type: integer, jsonPath: .spec.ships}
        - {name: Days, type: number, jsonPath: .spec.days, priority: 1}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
      selectableFields: [{jsonPath: .spec.port}]
      schema:
        openAPIV3Schema:
          type: object
          required: [spec]
          properties:
            spec:
              type: object
              required: [port]
              x-kubernetes-validations:
                - {rule: "self.ships <= 10 || has(self.admiral)", message: a large fleet needs an admiral}
                - {rule: "self.port == oldSelf.port", message: the port is immutable, fieldPath: .port}
                - {rule: "!has(self.crew) || self.crew.all(m, m.age >= 16)", messageExpression: "'too young for ' + self.port"}
              properties:
                port: {type: string, minLength: 2, maxLength: 40, pattern: "^[A-Za-z ]+$"}
                ships: {type: integer, format: int32, minimum: 0, maximum: 100, default: 1}
                days: {type: number, multipleOf: 0.5, exclusiveMinimum: true, minimum: 0}
                admiral: {type: string, nullable: true}
                class: {type: string, enum: [trade, war, leisure], default: trade}
                departure: {type: string, format: date-time}
                radio: {type: string, format: ipv4}
                call: {x-kubernetes-int-or-string: true}
                insured: {type: boolean}
                tags: {type: array, x-kubernetes-list-type: set, items: {type: string}, maxItems: 4}
                crew:
                  type: array
                  maxItems: 10
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [name]
                  items:
                    type: object
                    required: [name]
                    properties: {name: {type: string}, age: {type: integer, default: 30}, rank: {type: string}}
                cargo: {type: object, additionalProperties: {type: integer, minimum: 1}}
                notes: {type: object, x-kubernetes-preserve-unknown-fields: true}
                position:
                  type: object
                  x-kubernetes-map-type: atomic
                  properties: {north: {type: number}, east: {type: number}}
            status:
              type: object
              properties: {ships: {type: integer}, selector: {type: string}, phase: {type: string}}
---
apiVersion: apidiff.example.com/v1
kind: Voyage
metadata: {name: small, labels: {sea: north}}
spec: {port: Hamburg}
---
apiVersion: apidiff.example.com/v1
kind: Voyage
metadata: {name: complete, labels: {sea: south}, annotations: {a: b}}
spec:
  port: New York
  ships: 12
  days: 10.5
  admiral: Jones
  class: war
  departure: "2026-01-02T03:04:05Z"
  radio: 10.0.0.1
  call: 7
  insured: true
  tags: [a, b]
  crew: [{name: ann, age: 40, rank: mate}, {name: bob}]
  cargo: {tea: 3, salt: 1}
  notes: {free: {text: [1, {a: b}]}}
  position: {north: 40.7, east: -74}
---
apiVersion: apidiff.example.com/v1
kind: Voyage
metadata: {name: odd}
spec: {port: Kiel, call: sos, unknown: 1, crew: [], cargo: {}, notes: null, admiral: null}
