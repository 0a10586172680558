package io.kvorum.kinds.certificates;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import java.security.cert.CertificateException;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/** Validates CertificateSigningRequests. The spec never changes, so it is validated only on create. */
final class SigningRequestRules implements KindRules {
    private static final int MIN_SECONDS = 600;
    private static final int MAX_DOMAIN_BYTES = 253;
    private static final int MAX_SIGNER_BYTES = 571;
    /** Conditions that must be true and cannot be removed. */
    private static final List<String> FINAL_CONDITIONS = List.of("Approved", "Denied", "Failed");

    private static final List<String> USAGES = List.of(
            "any",
            "cert sign",
            "client auth",
            "code signing",
            "content commitment",
            "crl sign",
            "data encipherment",
            "decipher only",
            "digital signature",
            "email protection",
            "encipher only",
            "ipsec end system",
            "ipsec tunnel",
            "ipsec user",
            "key agreement",
            "key encipherment",
            "microsoft sgc",
            "netscape sgc",
            "ocsp signing",
            "s/mime",
            "server auth",
            "signing",
            "timestamping");

    @Override
    public void check(ObjectNode object, ValidationErrors problems) {}

    @Override
    public void checkNew(ObjectNode object, ValidationErrors problems) {
        Field spec = Field.root(object, problems).get("spec");
        Pkcs10.problem(decoded(spec.get("request"))).ifPresent(spec.get("request")::invalid);
        spec.get("usages").require();
        Set<String> seen = new HashSet<>();
        for (Field usage : spec.get("usages").items()) {
            usage.oneOf(USAGES);
            if (!seen.add(usage.text())) {
                usage.duplicate();
            }
        }
        if (spec.get("signerName").require()) {
            signer(spec.get("signerName"));
        }
        Field seconds = spec.get("expirationSeconds");
        if (seconds.isPresent() && seconds.number() < MIN_SECONDS) {
            seconds.invalid("may not specify a duration less than 600 seconds (10 minutes)");
        }
    }

    private static byte[] decoded(Field base64) {
        return Base64.getMimeDecoder().decode(base64.text());
    }

    private static void signer(Field name) {
        String[] parts = name.text().split("/", -1);
        if (name.is("kubernetes.io/legacy-unknown")) {
            name.invalid("the legacy signerName is not allowed via this API version");
        } else if (parts.length != 2) {
            name.invalid("must be a fully qualified domain and path of the form 'example.com/signer-name'");
        } else {
            if (parts[0].length() > MAX_DOMAIN_BYTES) {
                name.problems().tooLong(name.place(), MAX_DOMAIN_BYTES);
            }
            segments(name, parts[0], Names::dns1123Label);
            if (!parts[0].contains(".")) {
                name.invalid("should be a domain with at least two segments separated by dots");
            }
            segments(name, parts[1], Names::dns1123Subdomain);
            name.maxBytes(MAX_SIGNER_BYTES);
        }
    }

    /** Reports the first invalid segment. */
    private static void segments(Field name, String part, Function<String, List<String>> format) {
        Stream.of(part.split("\\.", -1))
                .filter(segment -> !format.apply(segment).isEmpty())
                .findFirst()
                .ifPresent(segment -> name.problems().invalid(name.place(), segment, format.apply(segment)));
    }

    @Override
    public void checkStatus(ObjectNode object, ValidationErrors problems) {
        Field status = Field.root(object, problems).get("status");
        Set<String> seen = new HashSet<>();
        for (Field condition : status.get("conditions").items()) {
            Field type = condition.get("type");
            type.require();
            condition
                    .get("status")
                    .requireOneOf(
                            FINAL_CONDITIONS.contains(type.text())
                                    ? List.of("True")
                                    : List.of("False", "True", "Unknown"));
            if (!seen.add(type.text())) {
                type.duplicate();
            }
            if ((type.is("Approved") && seen.contains("Denied")) || (type.is("Denied") && seen.contains("Approved"))) {
                type.reportedAt(status.get("conditions"))
                        .invalid("Approved and Denied conditions are mutually exclusive");
            }
        }
        Field certificate = status.get("certificate");
        if (!certificate.isEmpty()) {
            chainProblem(PemBlock.parse(decoded(certificate)))
                    .ifPresent(why -> problems.invalid(certificate.place(), "<certificate data>", why));
        }
    }

    private static Optional<String> chainProblem(List<PemBlock> blocks) {
        for (PemBlock block : blocks) {
            if (!block.type().equals("CERTIFICATE")) {
                return Optional.of("only CERTIFICATE PEM blocks are allowed, found \"%s\"".formatted(block.type()));
            }
            if (block.hasHeaders()) {
                return Optional.of("no PEM block headers are permitted");
            }
            try {
                block.certifiedKey();
            } catch (CertificateException | IllegalArgumentException e) {
                return Optional.of("x509: malformed certificate");
            }
        }
        return blocks.isEmpty() ? Optional.of("must contain at least one CERTIFICATE PEM block") : Optional.empty();
    }

    @Override
    public void checkStatusChange(ObjectNode object, ObjectNode before, ValidationErrors problems) {
        Field status = Field.root(object, problems).get("status");
        for (String type : FINAL_CONDITIONS) {
            if (CertificateSigningRequest.condition(before, type).isPresent()
                    && CertificateSigningRequest.condition(object, type).isEmpty()) {
                status.get("conditions").forbidden("updates may not remove a condition of type \"%s\"".formatted(type));
            }
        }
        String stored = Tree.text(before, "status", "certificate");
        if (!stored.isEmpty() && !status.get("certificate").is(stored)) {
            status.get("certificate").forbidden("updates may not modify existing certificate content");
        }
    }
}
