package io.kvorum.cel;

/** What somebody may do, for expressions that ask their {@code authorizer}. */
public interface Permissions {
    /**
     * Something that somebody wants to do.
     *
     * @param path a URL that names no resource; empty for an act on a resource
     * @param fieldSelector which objects alone are concerned; empty for all
     */
    record Act(
            String verb,
            String path,
            String group,
            String resource,
            String subresource,
            String namespace,
            String name,
            String fieldSelector) {
        public Act(
                String verb,
                String path,
                String group,
                String resource,
                String subresource,
                String namespace,
                String name) {
            this(verb, path, group, resource, subresource, namespace, name, "");
        }
    }

    /** @param reason why or why not; often empty */
    record Verdict(boolean isAllowed, String reason) {}

    Verdict judge(Act act);

    /** Those of a service account. */
    Permissions of(String namespace, String serviceAccount);
}
