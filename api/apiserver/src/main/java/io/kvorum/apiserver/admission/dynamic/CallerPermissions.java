package io.kvorum.apiserver.admission.dynamic;

import io.kvorum.apiserver.authn.Caller;
import io.kvorum.apiserver.authz.Access;
import io.kvorum.apiserver.authz.Authorizer;
import io.kvorum.apiserver.authz.Decision;
import io.kvorum.cel.Permissions;
import java.util.List;
import java.util.Map;

/** Exposes the caller's permissions to CEL expressions. Thread-safe. */
record CallerPermissions(Authorizer authorizer, Caller caller) implements Permissions {
    @Override
    public Verdict judge(Act act) {
        Access access = act.path().isEmpty()
                ? new Access.ToResource(
                        act.verb(),
                        act.group(),
                        act.resource(),
                        act.subresource(),
                        act.namespace(),
                        act.name(),
                        Authorizer.selected("spec.nodeName", act.fieldSelector()))
                : new Access.ToPath(act.verb(), act.path());
        return switch (authorizer.decide(caller, access)) {
            case Decision.Allowed(String reason) -> new Verdict(true, reason);
            case Decision.Rejected(String reason) -> new Verdict(false, reason);
        };
    }

    @Override
    public Permissions of(String namespace, String serviceAccount) {
        String user = "system:serviceaccount:%s:%s".formatted(namespace, serviceAccount);
        List<String> groups =
                List.of("system:serviceaccounts", "system:serviceaccounts:" + namespace, "system:authenticated");
        return new CallerPermissions(authorizer, new Caller(user, "", groups, Map.of()));
    }
}
