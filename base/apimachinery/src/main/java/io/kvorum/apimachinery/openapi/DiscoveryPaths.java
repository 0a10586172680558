package io.kvorum.apimachinery.openapi;

import io.kvorum.apimachinery.type.Catalogue;
import io.kvorum.apimachinery.type.GroupVersion;
import java.util.ArrayList;
import java.util.List;

/** The paths of discovery and of the server's other documents, from which client generators derive methods. Stateless. */
final class DiscoveryPaths {
    private static final String META = "io.k8s.apimachinery.pkg.apis.meta.v1.";

    private DiscoveryPaths() {}

    /** The list of a group version's resources. */
    static PathItem of(GroupVersion version) {
        return get(
                version.path() + "/",
                ResourcePaths.tag(version),
                "get" + ResourcePaths.id(version) + "APIResources",
                META + "APIResourceList");
    }

    /** The paths above the group versions. */
    static List<PathItem> roots(Catalogue catalogue) {
        List<PathItem> paths = new ArrayList<>(List.of(
                get("/api/", "core", "getCoreAPIVersions", META + "APIVersions"),
                get("/apis/", "apis", "getAPIVersions", META + "APIGroupList"),
                get("/version/", "version", "getCodeVersion", "io.k8s.apimachinery.pkg.version.Info"),
                get(
                        "/.well-known/openid-configuration/",
                        "WellKnown",
                        "getServiceAccountIssuerOpenIDConfiguration",
                        ""),
                get("/openid/v1/jwks/", "openid", "getServiceAccountIssuerOpenIDKeyset", "")));
        catalogue.resources().stream()
                .filter(type -> !type.groupVersion().isCore() && ResourcePaths.isBuiltIn(catalogue, type))
                .map(type -> type.groupVersion().group())
                .distinct()
                .forEach(group -> {
                    String tag = ResourcePaths.groupTag(group);
                    paths.add(get(
                            "/apis/" + group + "/",
                            tag,
                            "get" + ResourcePaths.capital(tag) + "APIGroup",
                            META + "APIGroup"));
                });
        return paths;
    }

    private static PathItem get(String path, String tag, String id, String schema) {
        return new PathItem(path, tag, List.of(), List.of(new Operation("get", "", id, null, List.of(), "", schema)));
    }
}
