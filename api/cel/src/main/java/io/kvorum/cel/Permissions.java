package io.kvorum.cel;

/** The authorizer behind the CEL variable {@code authorizer}. */
public interface Permissions {
    /**
     * The attributes of an authorization check.
     *
     * @param path a non-resource path; empty for a resource
     * @param fieldSelector restricts the objects; empty for all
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

    /** Returns the permissions of a service account. */
    Permissions of(String namespace, String serviceAccount);
}
