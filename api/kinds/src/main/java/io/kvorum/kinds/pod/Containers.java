package io.kvorum.kinds.pod;

import io.kvorum.apimachinery.validation.Field;
import java.util.ArrayList;
import java.util.List;

/** Lists the containers of a pod spec. Stateless. */
final class Containers {
    private Containers() {}

    /** Returns the init, regular and ephemeral containers, in this order. */
    static List<Field> all(Field spec) {
        List<Field> all = new ArrayList<>(spec.get("initContainers").items());
        all.addAll(spec.get("containers").items());
        all.addAll(spec.get("ephemeralContainers").items());
        return all;
    }
}
