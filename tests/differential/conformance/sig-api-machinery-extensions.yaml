# The tests of sig-api-machinery for admission webhooks, admission policies and custom resources.
"AdmissionWebhook listing mutating webhooks should work": admission_webhooks/mutating_configuration_lifecycle
"AdmissionWebhook listing validating webhooks should work": admission_webhooks/validating_configuration_lifecycle
"AdmissionWebhook patching/updating a mutating webhook should work": admission_webhooks/mutating_configuration_lifecycle
"AdmissionWebhook patching/updating a validating webhook should work": admission_webhooks/validating_configuration_lifecycle
"AdmissionWebhook should be able to create and update mutating webhook configurations with match conditions": admission_webhooks/match_conditions
"AdmissionWebhook should be able to create and update validating webhook configurations with match conditions": admission_webhooks/match_conditions
"AdmissionWebhook should be able to deny attaching pod": admission_webhooks/deny_attach
"AdmissionWebhook should be able to deny custom resource creation, update and deletion": admission_webhooks/deny_custom_resources_and_definitions
"AdmissionWebhook should be able to deny pod and configmap creation": admission_webhooks/deny_create_update_and_patch
"AdmissionWebhook should deny crd creation": admission_webhooks/deny_custom_resources_and_definitions
"AdmissionWebhook should honor timeout": admission_webhooks/timeouts_and_failure_policy
"AdmissionWebhook should include webhook resources in discovery documents": admission_policies/discovery
"AdmissionWebhook should mutate configmap": admission_webhooks/ordered_mutation_and_reinvocation
"AdmissionWebhook should mutate custom resource": admission_webhooks/mutate_custom_resources
"AdmissionWebhook should mutate custom resource with different stored version": admission_webhooks/mutate_custom_resources
"AdmissionWebhook should mutate custom resource with pruning": admission_webhooks/mutate_custom_resources
"AdmissionWebhook should mutate everything except 'skip-me' configmaps": admission_webhooks/match_conditions
"AdmissionWebhook should mutate pod and apply defaults after mutation": admission_webhooks/defaults_after_mutation
"AdmissionWebhook should not be able to mutate or prevent deletion of webhook configuration objects": admission_webhooks/configurations_are_exempt
"AdmissionWebhook should reject mutating webhook configurations with invalid match conditions": admission_webhooks/match_conditions
"AdmissionWebhook should reject validating webhook configurations with invalid match conditions": admission_webhooks/match_conditions
"AdmissionWebhook should unconditionally reject operations on fail closed webhook": admission_webhooks/timeouts_and_failure_policy
"CustomResourceConversionWebhook should be able to convert a non homogeneous list of CRs": custom_resources/conversion_webhook
"CustomResourceConversionWebhook should be able to convert from CR v1 to CR v2": custom_resources/conversion_webhook
"CustomResourceDefinition Watch CustomResourceDefinition Watch watch on custom resource definition objects": custom_resources/watch
"CustomResourceDefinition resources Simple CustomResourceDefinition creating/deleting custom resource definition objects works": custom_resources/definition_lifecycle
"CustomResourceDefinition resources Simple CustomResourceDefinition getting/updating/patching custom resource definition status sub-resource works": custom_resources/definition_lifecycle
"CustomResourceDefinition resources Simple CustomResourceDefinition listing custom resource definition objects works": custom_resources/definition_lifecycle
"CustomResourceDefinition resources custom resource defaulting for requests and from storage works": custom_resources/defaults_in_requests_and_from_storage
"CustomResourceDefinition resources should include custom resource definition resources in discovery documents": admission_policies/discovery
"CustomResourceFieldSelectors CustomResourceFieldSelectors MUST list and watch custom resources matching the field selector": custom_resources/selectable_fields
"CustomResourcePublishOpenAPI removes definition from spec when one version gets changed to not be served": custom_resources/published_schemas
"CustomResourcePublishOpenAPI updates the published spec when one version gets renamed": custom_resources/published_schemas
"CustomResourcePublishOpenAPI works for CRD preserving unknown fields at the schema root": custom_resources/kubectl_with_unknown_fields_at_the_root
"CustomResourcePublishOpenAPI works for CRD preserving unknown fields in an embedded object": custom_resources/kubectl_with_unknown_fields_in_an_object
"CustomResourcePublishOpenAPI works for CRD with validation schema": custom_resources/kubectl_with_a_schema
"CustomResourcePublishOpenAPI works for CRD without validation schema": custom_resources/kubectl_with_unknown_fields_at_the_root
"CustomResourcePublishOpenAPI works for multiple CRDs of different groups": custom_resources/published_schemas
"CustomResourcePublishOpenAPI works for multiple CRDs of same group and version but different kinds": custom_resources/published_schemas
"CustomResourcePublishOpenAPI works for multiple CRDs of same group but different versions": custom_resources/published_schemas
"FieldValidation should create/apply a CR with unknown fields for CRD with no validation schema": custom_resources/field_validation
"FieldValidation should create/apply a valid CR for CRD with validation schema": custom_resources/field_validation
"FieldValidation should create/apply an invalid CR with extra properties for CRD with validation schema": custom_resources/field_validation
"FieldValidation should detect duplicates in a CR when preserving unknown fields": custom_resources/field_validation
"FieldValidation should detect unknown metadata fields in both the root and embedded object of a CR": custom_resources/field_validation
"ValidatingAdmissionPolicy should allow expressions to refer variables.": admission_policies/validations_and_variables
"ValidatingAdmissionPolicy should support ValidatingAdmissionPolicy API operations": admission_policies/policy_operations
"ValidatingAdmissionPolicy should support ValidatingAdmissionPolicyBinding API operations": admission_policies/binding_operations
"ValidatingAdmissionPolicy should validate against a Deployment": admission_policies/validations_and_variables
