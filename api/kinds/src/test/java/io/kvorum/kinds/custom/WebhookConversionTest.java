package io.kvorum.kinds.custom;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.kinds.Samples;
import io.kvorum.kinds.VersionConversion;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

final class WebhookConversionTest {
    private static final String TILL = "{'apiVersion':'shop.example/%s','kind':'Till','metadata':{'name':'%s'}}";

    private final List<String> asked = new ArrayList<>();

    private VersionConversion to(ObjectConverter program) {
        ObjectNode definition = Samples.json("""
                {'spec':{'group':'shop.example','scope':'Cluster','conversion':{'strategy':'Webhook'},
                 'names':{'plural':'tills','kind':'Till'},'versions':[{'name':'v2','served':true,'schema':{}},
                 {'name':'v1','storage':true,'schema':{}}]}}""");
        var resource =
                new Definition(definition).resources(new RegexCache(), program).getFirst();
        return resource.kind().conversion(resource.type());
    }

    private List<ObjectNode> relabelled(List<ObjectNode> objects, String apiVersion) {
        asked.add(objects.size() + " to " + apiVersion);
        return objects.stream()
                .map(each -> each.deepCopy().put("apiVersion", apiVersion))
                .toList();
    }

    @Test
    void onlyObjectsOfOtherVersionsAreSentInOneRequest() {
        VersionConversion conversion = to(this::relabelled);
        List<ObjectNode> served = conversion.served(List.of(
                Samples.json(TILL.formatted("v1", "a")),
                Samples.json(TILL.formatted("v2", "b")),
                Samples.json(TILL.formatted("v1", "c"))));
        assertThat(served)
                .extracting(each -> each.at("/metadata/name").asString())
                .containsExactly("a", "b", "c");
        assertThat(served).extracting(each -> each.at("/apiVersion").asString()).containsOnly("shop.example/v2");
        conversion.stored(served.getFirst());
        conversion.stored(Samples.json(TILL.formatted("v1", "a")));
        assertThat(asked).containsExactly("2 to shop.example/v2", "1 to shop.example/v1");
    }

    @Test
    void anObjectThatIsMissingOrOfTheWrongVersionIsAnError() {
        ObjectNode till = Samples.json(TILL.formatted("v1", "a"));
        assertThatThrownBy(() -> to((_, _) -> List.of()).served(till))
                .hasMessageContaining(
                        "conversion webhook for shop.example/v2, Kind=Till returned 0 objects, expected 1");
        assertThatThrownBy(() -> to((objects, _) -> objects).served(till))
                .hasMessageContaining("apiVersion must be \"shop.example/v2\", not \"shop.example/v1\"");
    }
}
