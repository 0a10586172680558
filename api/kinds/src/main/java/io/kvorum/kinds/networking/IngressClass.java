package io.kvorum.kinds.networking;

import static io.kvorum.apimachinery.table.Row.NONE;
import static io.kvorum.apimachinery.tree.Tree.objectAt;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.table.Column;
import io.kvorum.apimachinery.table.Row;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.apimachinery.validation.ValidationErrors;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.OptionalField;
import io.kvorum.kinds.Trait;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The IngressClass kind. */
public final class IngressClass implements Kind {
    private static final int MAX_CONTROLLER_BYTES = 250;

    @Override
    public void setDefaults(ObjectNode ingressClass) {
        objectAt(ingressClass, "spec", "parameters")
                .ifPresent(parameters -> OptionalField.fill(parameters, "scope", "Cluster"));
    }

    @Override
    public KindRules rules() {
        return IngressClass::check;
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES);
    }

    @Override
    public List<String> fixedFields() {
        return List.of("spec.controller");
    }

    @Override
    public TableLayout columns() {
        return TableLayout.of(
                IngressClass::cells,
                Column.named(),
                Column.text("Controller", "The controller that serves the class."),
                Column.text("Parameters", "The reference to the controller's parameters."),
                Column.age());
    }

    private static void cells(Row row) {
        JsonNode parameters = Tree.at(row.object(), "spec", "parameters");
        String group = Tree.text(parameters, "apiGroup");
        String text = parameters.isMissingNode()
                ? NONE
                : Tree.text(parameters, "kind") + (group.isEmpty() ? "" : "." + group) + "/"
                        + Tree.text(parameters, "name");
        row.name()
                .text(Tree.text(row.object(), "spec", "controller"))
                .text(text)
                .age();
    }

    private static void check(ObjectNode object, ValidationErrors problems) {
        Field spec = Field.root(object, problems).get("spec");
        Field controller = spec.get("controller");
        controller.maxBytes(MAX_CONTROLLER_BYTES);
        if (controller.require()) {
            problems.domainPrefixedPath(controller.place(), controller.text());
        }
        spec.get("parameters").ifPresent(IngressClass::parameters);
    }

    private static void parameters(Field parameters) {
        IngressRules.reference(parameters);
        Field scope = parameters.get("scope");
        Field namespace = parameters.get("namespace");
        scope.oneOf(List.of("Cluster", "Namespace"));
        if (scope.is("Namespace")) {
            namespace.checkIfPresent(Names::dns1123Label);
            if (!namespace.isPresent()) {
                namespace.required("`parameters.scope` is set to 'Namespace'");
            }
        } else if (scope.is("Cluster") && namespace.isPresent()) {
            namespace.forbidden("`parameters.scope` is set to 'Cluster'");
        }
    }
}
