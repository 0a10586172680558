apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: tills.shop.example
spec:
  group: shop.example
  scope: Namespaced
  names: {plural: tills, singular: till, kind: Till, listKind: TillList}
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
              required: [lane]
              properties:
                lane: {type: integer, minimum: 1}
                currency: {type: string, default: EUR}
      additionalPrinterColumns:
        - {name: Lane, type: integer, jsonPath: .spec.lane}
