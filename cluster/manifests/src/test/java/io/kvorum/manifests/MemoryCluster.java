package io.kvorum.manifests;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** An in-memory API with a few kinds. */
final class MemoryCluster implements ManifestApi {
    private static final String HASH = ManifestsFixture.HASH;
    private static final Map<String, String> KINDS = Map.of(
            "/api/v1",
            "[{'name':'namespaces','kind':'Namespace','namespaced':false},"
                    + "{'name':'namespaces/status','kind':'Namespace','namespaced':false},"
                    + "{'name':'secrets','kind':'Secret','namespaced':true},"
                    + "{'name':'configmaps','kind':'ConfigMap','namespaced':true}]",
            "/apis/apps/v1",
            "[{'name':'daemonsets','kind':'DaemonSet','namespaced':true}]",
            "/apis/k3s.cattle.io/v1",
            "[{'name':'addons','kind':'Addon','namespaced':true}]");

    final Map<String, ObjectNode> objects = new ConcurrentSkipListMap<>();
    /** Excludes Addons and definitions. */
    final List<String> order = new CopyOnWriteArrayList<>();

    final List<String> deleted = new CopyOnWriteArrayList<>();

    volatile String rejected = "";
    volatile String ending = "";
    volatile String tillVersion = "shop.example/v1";
    /** The number of times that a server has begun to reconcile its directory. */
    final AtomicInteger runs = new AtomicInteger();

    @Override
    public Optional<ObjectNode> find(String path) {
        if (path.endsWith("/addons")) {
            runs.incrementAndGet();
        }
        if (KINDS.containsKey(path)) {
            return Optional.of(read("{'resources':%s}".formatted(KINDS.get(path))));
        }
        if (path.equals("/apis/shop.example")) {
            return Optional.of(read("{'versions':[{'groupVersion':'%s'}]}".formatted(tillVersion)));
        }
        if (path.equals("/apis/" + tillVersion)) {
            return Optional.of(read("{'resources':[{'name':'tills','kind':'Till','namespaced':true}]}"));
        }
        if (objects.containsKey(path)) {
            return Optional.of(objects.get(path).deepCopy());
        }
        if (!path.contains("?") && !path.endsWith("/addons")) {
            return Optional.empty();
        }
        String[] parts = path.split("\\?labelSelector=" + HASH + "%3D", 2);
        String plural = parts[0].substring(parts[0].lastIndexOf('/'));
        ObjectNode list = read("{'items':[]}");
        objects.forEach((key, object) -> {
            boolean isSelected = parts.length == 1
                    || object.at("/metadata/labels").path(HASH).asString("").equals(parts[1]);
            if (key.contains(plural + "/") && isSelected) {
                list.withArray("/items").add(object.deepCopy());
            }
        });
        return Optional.of(list);
    }

    private static ObjectNode read(String text) {
        return (ObjectNode) JsonMapper.shared().readTree(text.replace('\'', '"'));
    }

    @Override
    public void replace(String path, ObjectNode object) {
        objects.put(path, object);
    }

    @Override
    public ObjectNode apply(String path, ObjectNode object) throws IOException {
        if (path.equals(rejected)) {
            throw new IOException("the store has no quorum");
        }
        if (path.equals(ending)) {
            ObjectNode old = object.deepCopy();
            old.withObject("/metadata").put("deletionTimestamp", "2026-01-01T00:00:00Z");
            return old;
        }
        objects.put(path, object);
        if (!path.contains("/addons/") && !path.contains("customresourcedefinitions")) {
            order.add(path);
        }
        return object;
    }

    @Override
    public void delete(String path) {
        objects.remove(path);
        deleted.add(path);
    }

    String value(String name) {
        ObjectNode object = objects.get(ManifestsFixture.SETTINGS.formatted("default", name));
        return object == null ? "" : object.path("data").path("value").asString("");
    }
}
