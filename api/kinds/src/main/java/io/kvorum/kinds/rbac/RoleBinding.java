package io.kvorum.kinds.rbac;

import static io.kvorum.apimachinery.tree.Tree.ensureObject;
import static io.kvorum.apimachinery.tree.Tree.fill;
import static io.kvorum.apimachinery.tree.Tree.objects;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.table.Column;
import io.kvorum.apimachinery.table.Row;
import io.kvorum.apimachinery.table.TableLayout;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.Trait;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.node.ObjectNode;

/** RoleBindings and ClusterRoleBindings. */
public final class RoleBinding implements Kind {
    private static final String RBAC = "rbac.authorization.k8s.io";
    private final boolean isNamespaced;

    public RoleBinding(boolean isNamespaced) {
        this.isNamespaced = isNamespaced;
    }

    @Override
    public void setDefaults(ObjectNode binding) {
        fill(ensureObject(binding, "roleRef"), "apiGroup", RBAC);
        for (ObjectNode subject : objects(binding, "subjects")) {
            if (List.of("User", "Group").contains(Tree.text(subject, "kind"))) {
                fill(subject, "apiGroup", RBAC);
            }
        }
    }

    @Override
    public KindRules rules() {
        return new BindingRules(isNamespaced);
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES, Trait.WITHOUT_GENERATION, Trait.CREATED_BY_UPDATE);
    }

    @Override
    public List<String> checkName(String name) {
        return Names.pathSegment(name);
    }

    @Override
    public TableLayout columns() {
        return TableLayout.of(
                RoleBinding::cells,
                Column.named(),
                Column.text("Role", "The role that is granted."),
                Column.age(),
                Column.wide("Users", "The users in the binding."),
                Column.wide("Groups", "The groups in the binding."),
                Column.wide("ServiceAccounts", "The service accounts in the binding."));
    }

    private static void cells(Row row) {
        ObjectNode object = row.object();
        row.name()
                .text(Tree.text(object, "roleRef", "kind") + "/" + Tree.text(object, "roleRef", "name"))
                .age()
                .text(subjects(object, "User"))
                .text(subjects(object, "Group"))
                .text(subjects(object, "ServiceAccount"));
    }

    private static String subjects(ObjectNode binding, String kind) {
        List<String> names = new ArrayList<>();
        for (ObjectNode subject : Tree.objects(binding, "subjects")) {
            if (Tree.text(subject, "kind").equals(kind)) {
                String namespace = Tree.text(subject, "namespace");
                names.add(
                        namespace.isEmpty()
                                ? Tree.text(subject, "name")
                                : namespace + "/" + Tree.text(subject, "name"));
            }
        }
        return String.join(", ", names);
    }
}
