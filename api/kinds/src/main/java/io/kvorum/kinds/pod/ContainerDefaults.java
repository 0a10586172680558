package io.kvorum.kinds.pod;

import static io.kvorum.apimachinery.tree.Tree.ensureObject;
import static io.kvorum.apimachinery.tree.Tree.fill;
import static io.kvorum.apimachinery.tree.Tree.objectAt;
import static io.kvorum.apimachinery.tree.Tree.objects;

import io.kvorum.apimachinery.tree.Tree;
import java.util.List;
import java.util.regex.Pattern;
import tools.jackson.databind.node.ObjectNode;

/** The defaults of init, regular and ephemeral containers. */
public final class ContainerDefaults {
    private static final String COMPONENT = "[a-z0-9]++(([._]|__|-++)[a-z0-9]++)*+";
    private static final Pattern REPOSITORY = Pattern.compile(
            "(([A-Za-z0-9][-A-Za-z0-9.]*+|\\[[0-9A-Fa-f:]++])(:[0-9]++)?/)?" + COMPONENT + "(/" + COMPONENT + ")*+");
    private static final int MAX_REPOSITORY_CHARS = 255;

    private ContainerDefaults() {}

    public static void container(ObjectNode container) {
        if (Tree.text(container, "imagePullPolicy").isEmpty()) {
            container.put("imagePullPolicy", pullPolicy(Tree.text(container, "image")));
        }
        fill(container, "terminationMessagePath", "/dev/termination-log");
        fill(container, "terminationMessagePolicy", "File");
        ensureObject(container, "resources");
        objects(container, "ports").forEach(port -> fill(port, "protocol", "TCP"));
        for (ObjectNode variable : objects(container, "env")) {
            objectAt(variable, "valueFrom", "fieldRef").ifPresent(ContainerDefaults::fieldRef);
        }
        for (String name : List.of("livenessProbe", "readinessProbe", "startupProbe")) {
            objectAt(container, name).ifPresent(ContainerDefaults::probe);
        }
        for (String name : List.of("postStart", "preStop")) {
            objectAt(container, "lifecycle", name, "httpGet").ifPresent(ContainerDefaults::httpGet);
        }
    }

    public static void fieldRef(ObjectNode reference) {
        fill(reference, "apiVersion", "v1");
    }

    /** An image without a tag or with {@code latest} is always pulled, unless its reference is malformed. */
    public static String pullPolicy(String image) {
        int digest = image.indexOf('@');
        String named = digest < 0 ? image : image.substring(0, digest);
        int colon = named.indexOf(':', named.lastIndexOf('/') + 1);
        String tag = colon >= 0 ? named.substring(colon + 1) : digest < 0 ? "latest" : "";
        String repository = colon >= 0 ? named.substring(0, colon) : named;
        boolean isWellFormed = repository.length() <= MAX_REPOSITORY_CHARS
                && REPOSITORY.matcher(repository).matches();
        return tag.equals("latest") && isWellFormed ? "Always" : "IfNotPresent";
    }

    private static void probe(ObjectNode probe) {
        fillPositive(probe, "timeoutSeconds", 1);
        fillPositive(probe, "periodSeconds", 10);
        fillPositive(probe, "successThreshold", 1);
        fillPositive(probe, "failureThreshold", 3);
        objectAt(probe, "httpGet").ifPresent(ContainerDefaults::httpGet);
        objectAt(probe, "grpc").filter(grpc -> !Tree.has(grpc, "service")).ifPresent(grpc -> grpc.put("service", ""));
    }

    /** Sets the field if it is absent or zero, because upstream's non-pointer integers cannot distinguish zero from an absent value. */
    private static void fillPositive(ObjectNode node, String field, int value) {
        if (Tree.number(node, field) == 0) {
            node.put(field, value);
        }
    }

    private static void httpGet(ObjectNode action) {
        fill(action, "path", "/");
        fill(action, "scheme", "HTTP");
    }
}
