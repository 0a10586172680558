package io.kvorum.apiserver.authz;

/** The attributes of a request that authorization evaluates. */
public sealed interface Access {
    String verb();

    /**
     * A resource request.
     *
     * @param subresource empty for none
     * @param namespace empty for cluster-wide
     * @param name empty for any
     * @param node the node that a field selector restricts a pod request to; empty for none
     */
    record ToResource(
            String verb, String group, String resource, String subresource, String namespace, String name, String node)
            implements Access {
        public ToResource(
                String verb, String group, String resource, String subresource, String namespace, String name) {
            this(verb, group, resource, subresource, namespace, name, "");
        }

        /** Returns the resource as rules and messages name it, such as {@code pods/log}. */
        public String qualified() {
            return subresource.isEmpty() ? resource : resource + "/" + subresource;
        }
    }

    /** A non-resource request. */
    record ToPath(String verb, String path) implements Access {}
}
