apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: classrooms.flotilla.dev }
spec:
  group: flotilla.dev
  scope: Namespaced
  names: { plural: classrooms, singular: classroom, kind: Classroom, listKind: ClassroomList }
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources: { status: {} }
      additionalPrinterColumns:
        - { name: Students, type: integer, jsonPath: .status.total }
        - { name: Running, type: integer, jsonPath: .status.running }
        - { name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status' }
        - { name: Idle timeout, type: string, jsonPath: .spec.idleTimeout, priority: 1 }
        - { name: Age, type: date, jsonPath: .metadata.creationTimestamp }
      schema:
        openAPIV3Schema:
          type: object
          description: Experimental. A cluster of Flotilla for each student of a class. A cluster runs only while its student uses it.
          required: [spec]
          x-kubernetes-validations:
            - rule: "!self.metadata.name.contains('.')"
              message: the name becomes a part of host names, so it can't contain dots
            - rule: self.spec.students.all(student, size(self.metadata.name) + size(student) <= 50)
              message: the names of the classroom and of a student can have 50 characters together
          properties:
            apiVersion: { type: string }
            kind: { type: string }
            metadata: { type: object }
            spec:
              type: object
              required: [students]
              properties:
                students:
                  type: array
                  description: The names of the students. Each becomes a part of a host name, so it has lower-case letters, digits and "-".
                  minItems: 1
                  maxItems: 200
                  x-kubernetes-list-type: set
                  items: { type: string, minLength: 1, maxLength: 40, pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$" }
                controlPlanes:
                  type: integer
                  description: Control planes of each cluster. Labs about the etcd leader need 3.
                  minimum: 1
                  maximum: 7
                  default: 1
                workers: { type: integer, description: Workers of each cluster., minimum: 0, maximum: 20, default: 2 }
                labs:
                  type: array
                  description: Numbers or names of the labs that the students have to do. The status counts these, or all if there are none.
                  maxItems: 100
                  x-kubernetes-list-type: set
                  items: { type: string, minLength: 1, maxLength: 63 }
                linkVersions:
                  type: object
                  description: The version of each student's link, 0 by default. Raising it revokes the link and creates a new one.
                  maxProperties: 1000
                  additionalProperties: { type: integer, minimum: 0, maximum: 1000000 }
                idleTimeout:
                  type: string
                  description: A cluster is paused after this time without any action of its student, such as "45m" or "2h".
                  maxLength: 20
                  default: 30m
                  x-kubernetes-validations:
                    - rule: self.matches('^([0-9]+h)?([0-9]+m)?([0-9]+s)?$') && size(self) > 0 && duration(self) >= duration('5m')
                      message: use a duration of at least 5 minutes, such as "45m" or "2h"
                paused: { type: boolean, description: "Pauses all clusters, also those in use." }
            status:
              type: object
              properties:
                observedGeneration: { type: integer, format: int64 }
                total: { type: integer, description: Clusters that exist. }
                running: { type: integer, description: Clusters that are ready for use. }
                clusters:
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [student]
                  items:
                    type: object
                    required: [student]
                    properties:
                      student: { type: string }
                      cluster: { type: string, description: The name of the StatefulSet and of the other objects. }
                      phase: { type: string, enum: [Paused, Starting, Running] }
                      lastUsed: { type: string, format: date-time }
                      labsDone: { type: integer, description: How many of the classroom's labs the student has completed. }
                conditions:
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items:
                    type: object
                    required: [type, status]
                    properties:
                      type: { type: string }
                      status: { type: string, enum: ["True", "False", Unknown] }
                      reason: { type: string }
                      message: { type: string }
                      lastTransitionTime: { type: string, format: date-time }
