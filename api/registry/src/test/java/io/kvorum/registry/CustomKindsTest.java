package io.kvorum.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.apimachinery.schema.ObjectSchema;
import io.kvorum.apimachinery.schema.ObjectSchema.Field;
import io.kvorum.apimachinery.schema.ObjectSchema.FieldType;
import io.kvorum.apimachinery.schema.ObjectSchema.Form;
import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.kinds.CustomResource;
import io.kvorum.kinds.Kind;
import io.kvorum.registry.cache.ObjectWatch;
import io.kvorum.registry.request.ListOptions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/** Tests adding a custom kind to a running registry, and removing it. */
class CustomKindsTest {
    private static final String SCHEMA = "com.example.v1.Widget";
    private static final ResourceType WIDGETS = new ResourceType(
            new GroupVersionResource("example.com", "v1", "widgets"),
            "Widget",
            "widget",
            true,
            List.of("create", "delete", "get", "list", "update", "watch"),
            List.of(),
            List.of(),
            List.of(),
            "/registry/example.com/widgets/",
            SCHEMA,
            "v1",
            false);

    private static final Kind KIND = new Kind() {
        @Override
        public void setDefaults(ObjectNode object) {
            if (!object.has("size")) {
                object.put("size", "small");
            }
        }
    };

    private static CustomResource widgets() {
        FieldType size = new FieldType.Scalar(Form.STRING, List.of("small", "large"));
        ObjectSchema schema = new ObjectSchema(SCHEMA, "", List.of(new Field("size", size, "", false)));
        return new CustomResource(WIDGETS, Map.of(SCHEMA, schema), KIND);
    }

    private static ObjectNode widget(String name) {
        return Cluster.json("{'apiVersion':'example.com/v1','kind':'Widget','metadata':{'name':'%s'}}".formatted(name));
    }

    @Test
    void registeredKindIsStoredListedAndWatchedLikeAnyOther() throws InterruptedException {
        try (Cluster cluster = new Cluster()) {
            cluster.registry.kinds().serve(List.of(widgets()));

            ObjectNode made = cluster.create(WIDGETS, widget("a"));
            ObjectWatch watch = cluster.watch(WIDGETS, "");
            cluster.create(WIDGETS, widget("b"));

            assertThat(made.path("size").asString("")).isEqualTo("small");
            assertThat(made.at("/metadata/generation").asInt()).isEqualTo(1);
            assertThat(cluster.names(WIDGETS, cluster.registry.list(WIDGETS, ListOptions.ALL)))
                    .containsExactly("a", "b");
            assertThat(cluster.events(WIDGETS, watch, 2)).containsExactly("ADDED a", "ADDED b");
            assertThatThrownBy(() -> cluster.create(WIDGETS, widget("c").put("size", "huge")))
                    .hasMessageContaining("size: Unsupported value: \"huge\"");
        }
    }

    @Test
    void removingAKindDropsOnlyItsCache() {
        try (Cluster cluster = new Cluster()) {
            cluster.registry.kinds().serve(List.of(widgets()));
            cluster.create(WIDGETS, widget("a"));
            ObjectWatch watch = cluster.watch(WIDGETS, "");
            ObjectWatch other = cluster.watch(cluster.configMaps, "");
            assertThat(cluster.registry.held()).contains(WIDGETS.storagePrefix());

            cluster.registry.kinds().serve(List.of());

            assertThat(cluster.registry.held())
                    .contains(cluster.configMaps.storagePrefix())
                    .doesNotContain(WIDGETS.storagePrefix());
            assertThatThrownBy(() -> watch.next(Duration.ofSeconds(5))).hasMessageContaining("list again");
            assertThat(other.initialEvents()).isEmpty();
            assertThat(cluster.registry.kinds().resource(WIDGETS.id())).isEmpty();
        }
    }
}
