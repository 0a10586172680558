"Certificates API should support CSR API operations": auth/signing_request_operations
"ServiceAccounts ServiceAccountIssuerDiscovery should support OIDC discovery of service account issuer": auth/issuer_discovery
"ServiceAccounts should allow opting out of API token automount": auth/automount
"ServiceAccounts should create a serviceAccountToken and ensure a successful TokenReview": auth/token_review
"ServiceAccounts should guarantee kube-root-ca.crt exist in any namespace": auth/root_ca_config_map
"ServiceAccounts should mount an API token into pods": auth/mounted_tokens
"ServiceAccounts should mount projected service account token": auth/mounted_tokens
"ServiceAccounts should run through the lifecycle of a ServiceAccount": auth/account_lifecycle
"ServiceAccounts should update a ServiceAccount": auth/account_lifecycle
"SubjectReview should support SubjectReview API operations": auth/access_reviews
