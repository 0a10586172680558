package io.kvorum.kinds.certificates;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.selector.FieldLabels;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.table.Column;
import io.kvorum.apimachinery.table.HumanDuration;
import io.kvorum.apimachinery.table.Row;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.apimachinery.validation.ValidationPath;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.Trait;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.node.ObjectNode;

/** CertificateSigningRequests. The spec is immutable, and only the approval subresource approves or denies one. */
public final class CertificateSigningRequest implements Kind {
    private static final FieldLabels FIELDS =
            FieldLabels.own().plain("spec.signerName").without("metadata.namespace");
    private static final List<String> DECISIONS = List.of("Approved", "Denied");

    @Override
    public KindRules rules() {
        return new SigningRequestRules();
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES, Trait.WITHOUT_GENERATION);
    }

    @Override
    public List<String> checkName(String name) {
        return Names.pathSegment(name);
    }

    @Override
    public FieldLabels selectableFields() {
        return FIELDS;
    }

    @Override
    public void prepareUpdate(ObjectNode next, ObjectNode old) {
        next.set("spec", old.path("spec").deepCopy());
    }

    /** Only the approval subresource can add or remove a decision; changes to an existing one are ignored. */
    @Override
    public void prepareStatus(ObjectNode next, ObjectNode old) {
        ValidationErrors problems = new ValidationErrors();
        for (String type : DECISIONS) {
            Optional<ObjectNode> stored = condition(old, type);
            Optional<ObjectNode> given = condition(next, type);
            if (stored.isPresent() != given.isPresent()) {
                problems.forbidden(
                        ValidationPath.of("status", "conditions"),
                        "updates may not %s a condition of type \"%s\""
                                .formatted(given.isPresent() ? "add" : "remove", type));
            } else if (given.isPresent()) {
                given.get().removeAll().setAll(stored.orElseThrow().deepCopy());
            }
        }
        if (problems.count() > 0) {
            rules().checkStatus(next, problems);
            throw ApiException.invalid(
                    "CertificateSigningRequest",
                    "certificates.k8s.io",
                    Tree.text(old, "metadata", "name"),
                    problems.causes());
        }
    }

    /** A condition whose status stays the same keeps its transition time. */
    @Override
    public void stampStatus(ObjectNode next, ObjectNode old, Instant now) {
        String time = now.truncatedTo(ChronoUnit.SECONDS).toString();
        for (ObjectNode condition : Tree.objects(next, "status", "conditions")) {
            String transition = condition(old, Tree.text(condition, "type"))
                    .filter(stored -> Tree.text(stored, "status").equals(Tree.text(condition, "status")))
                    .map(stored -> Tree.text(stored, "lastTransitionTime"))
                    .filter(stored -> !stored.isEmpty())
                    .orElse(time);
            Tree.fill(condition, "lastUpdateTime", time);
            Tree.fill(condition, "lastTransitionTime", transition);
        }
    }

    static Optional<ObjectNode> condition(ObjectNode request, String type) {
        return Tree.objects(request, "status", "conditions").stream()
                .filter(each -> Tree.text(each, "type").equals(type))
                .findFirst();
    }

    @Override
    public TableLayout columns() {
        return TableLayout.of(
                CertificateSigningRequest::cells,
                Column.named(),
                Column.age(),
                Column.text("SignerName", "The requested signer."),
                Column.text("Requestor", "The user who created the request."),
                Column.text("RequestedDuration", "The requested certificate lifetime."),
                Column.text("Condition", "The approval and issuance status."));
    }

    private static void cells(Row row) {
        ObjectNode object = row.object();
        long seconds = Tree.number(object, "spec", "expirationSeconds");
        row.name()
                .age()
                .text(Row.orElse(Tree.text(object, "spec", "signerName"), Row.NONE))
                .text(Tree.text(object, "spec", "username"))
                .text(seconds > 0 ? HumanDuration.of(Duration.ofSeconds(seconds)) : Row.NONE)
                .text(condition(object));
    }

    private static String condition(ObjectNode request) {
        List<String> types = Tree.objects(request, "status", "conditions").stream()
                .map(each -> Tree.text(each, "type"))
                .toList();
        String decision = types.contains("Denied") ? "Denied" : types.contains("Approved") ? "Approved" : "Pending";
        String failed = types.contains("Failed") ? ",Failed" : "";
        return decision + failed + (Tree.text(request, "status", "certificate").isEmpty() ? "" : ",Issued");
    }
}
