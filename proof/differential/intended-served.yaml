cases:
- {case: '^/openapi/v3/.* as protobuf$', reason: OpenAPI v3 is served only as JSON., source: docs/decisions/catalogue.md}
