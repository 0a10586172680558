package io.kvorum.kinds.rbac;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.validation.KindRules;
import io.kvorum.kinds.Kind;
import io.kvorum.kinds.Trait;
import java.util.List;
import java.util.Set;

/** Roles and ClusterRoles. */
public final class Role implements Kind {
    private final boolean isNamespaced;

    public Role(boolean isNamespaced) {
        this.isNamespaced = isNamespaced;
    }

    @Override
    public KindRules rules() {
        return new RoleRules(isNamespaced);
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.VALIDATED_BY_RULES, Trait.WITHOUT_GENERATION, Trait.CREATED_BY_UPDATE);
    }

    @Override
    public List<String> checkName(String name) {
        return Names.pathSegment(name);
    }
}
