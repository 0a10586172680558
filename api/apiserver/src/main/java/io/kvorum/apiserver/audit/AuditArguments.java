package io.kvorum.apiserver.audit;

import io.kvorum.apiserver.settings.Arguments;
import io.kvorum.model.OperatorError;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The audit settings from {@code --kube-apiserver-arg}. Immutable. */
public final class AuditArguments {
    private static final Logger log = LoggerFactory.getLogger(AuditArguments.class);
    private static final String STANDARD_OUTPUT = "-";
    /** The default maximum size of the log. */
    private static final int MEGABYTES = 100;

    private final Policy policy;
    private final Optional<String> path;
    private final AuditLog.Mode mode;
    private final Format format;
    private final RotatedFile.Bounds bounds;

    /** @throws OperatorError if the arguments or the policy file are invalid */
    public AuditArguments(Arguments arguments) {
        Optional<String> policyFile = arguments.text("audit-policy-file");
        this.policy = policyFile.map(Path::of).map(Policy::read).orElse(Policy.NOTHING);
        this.path = arguments.text("audit-log-path");
        this.mode = switch (arguments.oneOf("audit-log-mode", "blocking", "batch", "blocking-strict")) {
            case "batch" -> AuditLog.Mode.BATCH;
            case "blocking-strict" -> AuditLog.Mode.BLOCKING_STRICT;
            default -> AuditLog.Mode.BLOCKING;
        };
        this.format =
                arguments.oneOf("audit-log-format", "json", "legacy").equals("json") ? Format.JSON : Format.LEGACY;
        arguments.oneOf("audit-log-version", "audit.k8s.io/v1");
        int megabytes = arguments.notNegative("audit-log-maxsize");
        this.bounds = new RotatedFile.Bounds(
                (megabytes == 0 ? MEGABYTES : megabytes) * (1L << 20),
                arguments.notNegative("audit-log-maxbackup"),
                Duration.ofDays(arguments.notNegative("audit-log-maxage")),
                arguments.isOn("audit-log-compress", false));
        if (policyFile.isPresent() != path.isPresent()) {
            log.atWarn()
                    .addKeyValue("missing", policyFile.isPresent() ? "audit-log-path" : "audit-policy-file")
                    .log("audit logging is disabled: set both audit-policy-file and audit-log-path");
        }
    }

    Policy policy() {
        return policy;
    }

    boolean records() {
        return path.isPresent() && !policy.rules().isEmpty();
    }

    AuditLog.Mode mode() {
        return mode;
    }

    Format format() {
        return format;
    }

    /** @throws OperatorError if the audit log cannot be written */
    OutputStream target(InstantSource clock) {
        String name = path.orElseThrow();
        if (name.equals(STANDARD_OUTPUT)) {
            return new FileOutputStream(FileDescriptor.out);
        }
        try {
            return new RotatedFile(Path.of(name), bounds, clock);
        } catch (IOException e) {
            throw new OperatorError(
                    "--kube-apiserver-arg audit-log-path: %s cannot be written: %s".formatted(name, e), e);
        }
    }
}
