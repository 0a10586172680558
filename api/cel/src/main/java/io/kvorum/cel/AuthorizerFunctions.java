package io.kvorum.cel;

import static io.kvorum.cel.KubernetesFunctions.TEXT;

import dev.cel.common.types.OpaqueType;
import dev.cel.common.types.SimpleType;
import io.kvorum.cel.Functions.Parameter;
import io.kvorum.cel.Permissions.Act;
import io.kvorum.cel.Permissions.Verdict;

/** The CEL authorizer library, as in {@code authorizer.group('').resource('pods').check('get').allowed()}. Stateless. */
final class AuthorizerFunctions {
    /** An authorization check without its verb. */
    record Question(Permissions permissions, Act act) {
        Verdict ask(String verb) {
            return permissions.judge(new Act(
                    verb,
                    act.path(),
                    act.group(),
                    act.resource(),
                    act.subresource(),
                    act.namespace(),
                    act.name(),
                    act.fieldSelector()));
        }
    }

    /** An API group without a resource. */
    private record Group(Permissions permissions, String name) {}

    /** A non-resource path. */
    private record Path(Permissions permissions, String path) {}

    static final Parameter<Permissions> AUTHORIZER =
            new Parameter<>(OpaqueType.create("kubernetes.authorization.Authorizer"), Permissions.class);
    static final Parameter<Question> RESOURCE =
            new Parameter<>(OpaqueType.create("kubernetes.authorization.ResourceCheck"), Question.class);
    private static final Parameter<Group> GROUP =
            new Parameter<>(OpaqueType.create("kubernetes.authorization.GroupCheck"), Group.class);
    private static final Parameter<Path> PATH =
            new Parameter<>(OpaqueType.create("kubernetes.authorization.PathCheck"), Path.class);
    private static final Parameter<Verdict> DECISION =
            new Parameter<>(OpaqueType.create("kubernetes.authorization.Decision"), Verdict.class);

    private AuthorizerFunctions() {}

    static void addTo(Functions functions) {
        functions
                .add(
                        "serviceAccount",
                        true,
                        AUTHORIZER.cel(),
                        Functions.types(AUTHORIZER, TEXT, TEXT),
                        each -> ((Permissions) each[0]).of((String) each[1], (String) each[2]))
                .member("path", PATH.cel(), AUTHORIZER, TEXT, Path::new)
                .member("group", GROUP.cel(), AUTHORIZER, TEXT, Group::new)
                .member(
                        "resource",
                        RESOURCE.cel(),
                        GROUP,
                        TEXT,
                        (group, resource) ->
                                new Question(group.permissions, new Act("", "", group.name, resource, "", "", "")))
                .member(
                        "subresource",
                        RESOURCE.cel(),
                        RESOURCE,
                        TEXT,
                        (each, subresource) -> with(each, subresource, each.act.namespace(), each.act.name()))
                .member(
                        "namespace",
                        RESOURCE.cel(),
                        RESOURCE,
                        TEXT,
                        (each, namespace) -> with(each, each.act.subresource(), namespace, each.act.name()))
                .member(
                        "name",
                        RESOURCE.cel(),
                        RESOURCE,
                        TEXT,
                        (each, name) -> with(each, each.act.subresource(), each.act.namespace(), name))
                .member("fieldSelector", RESOURCE.cel(), RESOURCE, TEXT, AuthorizerFunctions::selecting)
                // No authorizer of Kvorum uses label selectors.
                .member("labelSelector", RESOURCE.cel(), RESOURCE, TEXT, (each, _) -> each)
                .member("check", DECISION.cel(), RESOURCE, TEXT, Question::ask)
                .member(
                        "check",
                        DECISION.cel(),
                        PATH,
                        TEXT,
                        (path, verb) -> path.permissions.judge(new Act(verb, path.path, "", "", "", "", "")))
                .member("allowed", SimpleType.BOOL, DECISION, Verdict::isAllowed)
                .member("reason", SimpleType.STRING, DECISION, Verdict::reason)
                .member("errored", SimpleType.BOOL, DECISION, _ -> false)
                .member("error", SimpleType.STRING, DECISION, _ -> "");
    }

    private static Question with(Question question, String subresource, String namespace, String name) {
        Act act = question.act;
        return new Question(
                question.permissions,
                new Act("", "", act.group(), act.resource(), subresource, namespace, name, act.fieldSelector()));
    }

    private static Question selecting(Question question, String fieldSelector) {
        Act act = question.act;
        return new Question(
                question.permissions,
                new Act(
                        "",
                        "",
                        act.group(),
                        act.resource(),
                        act.subresource(),
                        act.namespace(),
                        act.name(),
                        fieldSelector));
    }
}
