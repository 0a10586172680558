package io.kvorum.kinds.pod;

import io.kvorum.apimachinery.naming.Names;
import io.kvorum.apimachinery.validation.Field;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Validates a pod's resource claims and the references to them. Stateless. */
final class DeviceClaimRules {
    private DeviceClaimRules() {}

    /** Returns the names that containers may refer to. */
    static Set<String> check(Field claims) {
        Set<String> names = new TreeSet<>();
        for (Field claim : claims.items()) {
            Field name = claim.get("name");
            if (name.require() && !names.add(name.text())) {
                name.duplicate();
            } else {
                name.checkUnlessEmpty(Names::dns1123Label);
            }
            Field direct = claim.get("resourceClaimName");
            Field template = claim.get("resourceClaimTemplateName");
            if (direct.isPresent() && template.isPresent()) {
                claim.invalid("at most one of `resourceClaimName` or `resourceClaimTemplateName` may be specified");
            } else if (!direct.isPresent() && !template.isPresent()) {
                claim.invalid("must specify one of: `resourceClaimName`, `resourceClaimTemplateName`");
            }
            direct.checkIfPresent(Names::dns1123Subdomain);
            template.checkIfPresent(Names::dns1123Subdomain);
        }
        return names;
    }

    /** A container may use a whole claim or some of its requests, but not both. */
    static void references(Field references, Set<String> claims) {
        Map<String, Set<String>> requestsByClaim = new HashMap<>();
        for (Field reference : references.items()) {
            Field name = reference.get("name").reportedAt(reference);
            if (!name.require()) {
                continue;
            }
            String request = reference.get("request").text();
            Set<String> requests = requestsByClaim.computeIfAbsent(name.text(), _ -> new HashSet<>());
            if (requests.contains("") || (request.isEmpty() && !requests.isEmpty()) || requests.contains(request)) {
                name.duplicate();
            }
            requests.add(request);
            reference.get("request").checkUnlessEmpty(Names::dns1123Label);
            if (!claims.contains(name.text())) {
                name.problems().notFound(name.place(), name.text());
            }
        }
    }
}
