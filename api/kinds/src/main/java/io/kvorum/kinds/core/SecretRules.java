package io.kvorum.kinds.core;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.apimachinery.validation.ValidationPath;
import io.kvorum.kinds.certificates.TlsKeyPair;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** Validates Secrets. The required keys depend on the type. */
final class SecretRules implements KindRules {
    private static final ValidationPath DATA = ValidationPath.of("data");
    private static final String TLS = "kubernetes.io/tls";
    private static final String ACCOUNT_NAME = "kubernetes.io/service-account.name";

    @Override
    public void check(ObjectNode object, ValidationErrors problems) {
        long bytes = 0;
        for (var entry : Tree.textMap(object, "data").entrySet()) {
            ConfigMapRules.key(DATA, entry.getKey(), problems);
            bytes += ConfigMapRules.decodedLength(entry.getValue());
        }
        ConfigMapRules.size(bytes, problems, "data");
        switch (Tree.text(object, "type")) {
            case "kubernetes.io/service-account-token" -> {
                if (Tree.text(object, "metadata", "annotations", ACCOUNT_NAME).isEmpty()) {
                    problems.required(
                            ValidationPath.of("metadata", "annotations").key(ACCOUNT_NAME));
                }
            }
            case "kubernetes.io/dockercfg" ->
                dockerConfig(Field.root(object, problems).get("data").key(".dockercfg"));
            case "kubernetes.io/dockerconfigjson" ->
                dockerConfig(Field.root(object, problems).get("data").key(".dockerconfigjson"));
            case TLS -> needs(object, problems, "tls.crt", "tls.key");
            case "kubernetes.io/ssh-auth" ->
                Field.root(object, problems).get("data").key("ssh-privatekey").require();
            case "kubernetes.io/basic-auth" -> {
                if (!object.path("data").has("username") && !object.path("data").has("password")) {
                    needs(object, problems, "username", "password");
                }
            }
            default -> {}
        }
    }

    private static void dockerConfig(Field file) {
        if (!file.isPresent()) {
            file.required("");
        } else if (!JsonText.isObject(new String(decoded(file.text()), StandardCharsets.UTF_8))) {
            file.problems().invalid(file.place(), "<secret contents redacted>", "must be a JSON object");
        }
    }

    private static byte[] decoded(String base64) {
        return Base64.getMimeDecoder().decode(base64);
    }

    private static void needs(ObjectNode secret, ValidationErrors problems, String... keys) {
        for (String key : keys) {
            if (!secret.path("data").has(key)) {
                problems.required(DATA.key(key));
            }
        }
    }

    @Override
    public void checkChange(ObjectNode object, ObjectNode before, ValidationErrors problems) {
        problems.unchanged(ValidationPath.of("type"), Tree.at(object, "type"), Tree.at(before, "type"));
        ConfigMapRules.immutable(object, before, List.of("data"), problems);
    }

    @Override
    public void warn(ObjectNode object, @Nullable ObjectNode before, List<String> warnings) {
        if (Tree.text(object, "type").equals(TLS)) {
            TlsKeyPair.problem(
                            decoded(Tree.text(object, "data", "tls.crt")),
                            decoded(Tree.text(object, "data", "tls.key")))
                    .ifPresent(warnings::add);
        }
    }
}
