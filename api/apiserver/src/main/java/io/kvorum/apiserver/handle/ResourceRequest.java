package io.kvorum.apiserver.handle;

import io.kvorum.apimachinery.apply.FieldManager;
import io.kvorum.apimachinery.codec.FieldValidation;
import io.kvorum.apimachinery.codec.NegotiatedFormat;
import io.kvorum.apimachinery.codec.Negotiation;
import io.kvorum.apimachinery.protobuf.ProtobufCodec;
import io.kvorum.apimachinery.selector.Selection;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.apiserver.admission.request.Admission;
import io.kvorum.apiserver.admission.request.AdmissionContext;
import io.kvorum.apiserver.admission.request.AdmissionRequest.Operation;
import io.kvorum.apiserver.authz.Authorized;
import io.kvorum.apiserver.http.RequestInfo;
import io.kvorum.apiserver.memory.Reservations;
import io.kvorum.http.Exchange;
import io.kvorum.kinds.Kind;
import io.kvorum.registry.request.FieldManagement;
import io.kvorum.registry.request.ObjectPath;
import io.kvorum.registry.request.WriteOptions;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** One resource request, with accessors for its parameters. Used by the request's thread. */
record ResourceRequest(
        Authorized request, Exchange exchange, ResourceType type, Kind kind, Admission admission, Reservations memory) {

    /** The header that carries the leadership term of the built-in controllers and scheduler. */
    private static final String TERM_HEADER = "Kvorum-Term";

    private static final String ACCOUNT_PREFIX = "system:serviceaccount:";
    /** Upstream's limit for all warnings together; clients accept little more in headers. */
    private static final int MAX_WARNING_CHARS = 4096;

    RequestInfo info() {
        return request.request();
    }

    /** Returns the namespace; empty for a cluster-scoped kind. */
    String namespace() {
        return type.isNamespaced() ? info().namespace() : "";
    }

    ObjectPath path() {
        return new ObjectPath(type, namespace(), info().name());
    }

    String parameter(String name) {
        return exchange.query().first(name).orElse("");
    }

    /** @throws ApiException 400 when the parameter is not an integer */
    OptionalLong number(String name) {
        String text = parameter(name);
        try {
            return exchange.query().first(name).isEmpty()
                    ? OptionalLong.empty()
                    : OptionalLong.of(Long.parseLong(text));
        } catch (NumberFormatException e) {
            throw ApiException.badRequest("%s: must be a whole number, got \"%s\"".formatted(name, text));
        }
    }

    /** @throws ApiException 400 when the object's name or namespace is not that of the URL */
    void checkName(ObjectNode object) {
        String namespace = Tree.text(object, "metadata", "namespace");
        if (type.isNamespaced() && !namespace.isEmpty() && !namespace.equals(namespace())) {
            throw ApiException.badRequest(
                    "the namespace of the provided object does not match the namespace sent on the request");
        }
        String name = Tree.text(object, "metadata", "name");
        if (name.isEmpty()) {
            throw ApiException.badRequest(
                    "the name of the object (%s based on URL) was undeterminable: name must be provided"
                            .formatted(info().name()));
        }
        if (!name.equals(info().name())) {
            throw ApiException.badRequest("the name of the object (%s) does not match the name on the URL (%s)"
                    .formatted(name, info().name()));
        }
    }

    String header(String name) {
        return exchange.requestHeaders().first(name).orElse("");
    }

    NegotiatedFormat accepted() {
        String accept = header("Accept");
        if (accept.equals("application/*")) {
            throw ApiException.notAcceptable("406: Not Acceptable");
        }
        boolean mayBeProtobuf =
                accept.contains("protobuf") && ProtobufCodec.builtIn().knows(type.schema());
        // Resources that are not stored, such as reviews, have no Table.
        return Negotiation.answer(accept, type.verbs().contains("get"), mayBeProtobuf);
    }

    FieldValidation fieldValidation() {
        return FieldValidation.parse(parameter("fieldValidation"));
    }

    boolean isDryRun() {
        List<String> values = exchange.query().all("dryRun");
        WriteParameters.reject(this, WriteParameters.dryRunProblems(values));
        return !values.isEmpty();
    }

    WriteOptions writing(Operation operation) {
        boolean isDryRun = isDryRun();
        return new WriteOptions(
                isDryRun, term(), new RequestAdmission(this, operation, isDryRun), new FieldManagement.By(manager()));
    }

    WriteOptions deleting(RequestDecoder.Deletion deletion) {
        return new WriteOptions(
                deletion.isDryRun(),
                term(),
                new RequestAdmission(this, Operation.DELETE, deletion.isDryRun(), deletion.sent()));
    }

    /** Returns the field manager: the one that the caller names, or else its user agent. */
    FieldManager manager() {
        String name = parameter("fieldManager");
        return new FieldManager(name.isEmpty() ? program() : name, info().subresource());
    }

    private String program() {
        String agent = header("User-Agent");
        int end = agent.indexOf('/');
        String program = end < 0 ? agent : agent.substring(0, end);
        return program.isEmpty()
                ? "unknown"
                : program.substring(0, Math.min(WriteParameters.MAX_MANAGER_BYTES, program.length()));
    }

    /** Returns the caller's leadership term, if the caller sent one. The caller's write fails once that term has ended. */
    @Nullable
    Long term() {
        String term = header(TERM_HEADER);
        try {
            return term.isEmpty() ? null : Long.valueOf(term);
        } catch (NumberFormatException e) {
            throw ApiException.badRequest(TERM_HEADER + ": must be a whole number, got \"" + term + "\"");
        }
    }

    /** Returns the context for one write attempt. */
    AdmissionContext admissionContext(boolean isDryRun, ObjectNode deletion) {
        return new AdmissionContext(
                new AdmissionContext.Options(
                        isDryRun, parameter("fieldManager"), parameter("fieldValidation"), deletion),
                !isOwnComponent());
    }

    /** Returns true for the cluster's own components, which do not read warnings. */
    boolean isOwnComponent() {
        String user = request.caller().user();
        boolean isOtherAccount = user.startsWith(ACCOUNT_PREFIX) && !user.startsWith(ACCOUNT_PREFIX + "kube-system:");
        return user.startsWith("system:") && !user.equals("system:admin") && !isOtherAccount;
    }

    /** Returns the selection of the label and field selectors, including a name in the URL. */
    Selection selection() {
        String fields = parameter("fieldSelector");
        if (!info().name().isEmpty()) {
            String own = "metadata.name=" + info().name();
            fields = fields.isEmpty() ? own : fields + "," + own;
        }
        return Selection.parse(kind.selectableFields(), parameter("labelSelector"), fields);
    }

    /** Adds a warning header once. Call it before the response starts. */
    void warn(String text) {
        String quoted = text.replace("\\", "\\\\")
                .replace("\"", "\\\"")
                .replace('\n', ' ')
                .replace('\r', ' ');
        String header = "299 - \"" + quoted + "\"";
        List<String> warnings = exchange.responseHeaders().all("Warning");
        int length =
                header.length() + warnings.stream().mapToInt(String::length).sum();
        if (!warnings.contains(header) && length <= MAX_WARNING_CHARS) {
            exchange.responseHeaders().add("Warning", header);
        }
    }

    void warn(List<String> texts) {
        texts.forEach(this::warn);
    }
}
