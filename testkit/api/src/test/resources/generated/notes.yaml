apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: notes.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: Note, plural: notes}
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              properties:
                free: {type: object, x-kubernetes-preserve-unknown-fields: true}
                any: {x-kubernetes-preserve-unknown-fields: true}
                port: {x-kubernetes-int-or-string: true}
                sizes: {type: object, additionalProperties: {type: number}}
                open: {type: object, additionalProperties: true}
                embedded: {type: object, x-kubernetes-embedded-resource: true, properties: {data: {type: string}}}
