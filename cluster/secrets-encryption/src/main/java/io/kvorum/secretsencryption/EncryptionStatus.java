package io.kvorum.secretsencryption;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The response to {@code /v1-k3s/encrypt/status}, with K3s's field names.
 *
 * @param providerkeys maps the fingerprints of the shared keys in {@code encryption-provider-config} to their names
 * @param providerconfig empty without such a file
 * @param enable null without generated keys
 */
@JsonInclude(Include.NON_NULL)
record EncryptionStatus(
        @Nullable Map<String, String> providerkeys,
        @JsonInclude(Include.NON_EMPTY) String providerconfig,
        String stage,
        String activekey,
        @Nullable Boolean enable,
        @Nullable Boolean hashmatch,
        @JsonInclude(Include.NON_EMPTY) String hasherror,
        @Nullable List<String> inactivekeys) {}
